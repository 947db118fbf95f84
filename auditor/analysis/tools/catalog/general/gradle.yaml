# Gradle
programs: [./gradle, ./gradlew, gradle, gradlew]
traits: [goals]
lists:
  idle_arguments: -m
  options: --exclude-task --project-dir --tests -D -P -p -x
  build_files: build.gradle build.gradle.kts
commands:
  appengineDeploy: {platform: source, waits: always}
actions:
  gradle/actions/setup-gradle, gradle/gradle-build-action:
    - {when: with arguments, runs: "gradle {arguments}", folder: build-root-directory}
    - {effect: none, traits: [caches_unless_disabled]}
  burrunan/gradle-cache-action, eskatos/gradle-command-action:
    - {when: with arguments, runs: "gradle {arguments}"}
    - {effect: none}
  gradle/actions/*, gradle/wrapper-validation-action: none
examples:
  ./gradlew clean appengineDeploy: {effect: unknown, platform: source, waits: true}
action_examples:
  - uses: gradle/actions/setup-gradle@v3
    with: {arguments: test}
    effects: {checks: [{of: tests, blocks: true}, {of: build, blocks: true}]}
  - {uses: gradle/actions/setup-gradle@v5, effects: {}}
  - uses: gradle/gradle-build-action@v2
    with: {arguments: publish}
    effects: {checks: [{of: build, blocks: true}], uploads: [{what: package}]}
  - uses: burrunan/gradle-cache-action@v2
    with: {arguments: publish}
    effects: {checks: [{of: build, blocks: true}], uploads: [{what: package}]}
  - uses: eskatos/gradle-command-action@v2
    with: {arguments: publish}
    effects: {checks: [{of: build, blocks: true}], uploads: [{what: package}]}
