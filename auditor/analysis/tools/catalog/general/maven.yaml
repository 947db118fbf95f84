# Maven
programs: [./mvn, ./mvnw, mvn, mvnw]
traits: [goals]
commands:
  "appengine:deploy": {platform: source, waits: always}
examples:
  "mvn clean appengine:deploy": [{effect: upload}, {effect: unknown, platform: source, waits: true}]
