# Gradle
programs: [./gradle, ./gradlew, gradle, gradlew]
traits: [goals]
commands:
  appengineDeploy: {platform: source, waits: always}
examples:
  ./gradlew clean appengineDeploy: {effect: unknown, platform: source, waits: true}
