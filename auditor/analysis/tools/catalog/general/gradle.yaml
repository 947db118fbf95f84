# Gradle
programs: [./gradle, ./gradlew, gradle, gradlew]
traits: [goals]
lists:
  idle_arguments: -m
commands:
  appengineDeploy: {platform: source, waits: always}
examples:
  ./gradlew clean appengineDeploy: {effect: unknown, platform: source, waits: true}
