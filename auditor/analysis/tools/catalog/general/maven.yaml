# Maven
programs: [./mvn, ./mvnw, mvn, mvnw]
traits: [goals]
lists:
  option_variables: MAVEN_ARGS MAVEN_OPTS JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS
  option_files: .mvn/maven.config .mvn/jvm.config
  build_files: pom.xml
commands:
  "appengine:deploy": {platform: source, waits: always}
examples:
  "mvn clean appengine:deploy": [{effect: upload}, {effect: unknown, platform: source, waits: true}]
