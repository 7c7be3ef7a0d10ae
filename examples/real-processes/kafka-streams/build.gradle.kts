// The same build as pom.xml, for Gradle.
plugins { java }

repositories { mavenCentral() }

dependencies {
  implementation("org.apache.kafka:kafka-streams:4.4.0")
  implementation("org.slf4j:slf4j-simple:2.0.20")
}

tasks.compileJava { options.release = 25 }

tasks.jar {
  // Where the scenario expects it.
  destinationDirectory = file("target")
  archiveFileName = "views.jar"
  manifest { attributes("Main-Class" to "views.Views") }
  from(configurations.runtimeClasspath.map { jars -> jars.map(::zipTree) })
  duplicatesStrategy = DuplicatesStrategy.EXCLUDE
}

val ordeal = tasks.register<Exec>("ordeal") {
  dependsOn(tasks.assemble)
  shouldRunAfter(tasks.test)
  commandLine("ordeal", "run", "view-counts.ts", "--output-dir", "build/ordeal")
  args(providers.gradleProperty("ordeal.args").getOrElse("--runs 10").split(" "))
  args("--reporter", "default", "--reporter", "junit=build/test-results/ordeal/TEST-ordeal.xml")
}

tasks.check { dependsOn(ordeal) }
