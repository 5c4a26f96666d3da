package io.levee.monitor;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Test;

final class DependencyTest {

  @Test
  void monitorSeesTheBrokerOnlyThroughTheAdaptersMonitorTypes() {
    classes()
        .should()
        .onlyDependOnClassesThat(
            resideInAnyPackage(
                    "java..",
                    "com.sun.net.httpserver",
                    "io.levee.monitor",
                    "io.levee.store..",
                    "io.levee.micrometer",
                    "io.micrometer..",
                    "io.prometheus..",
                    "org.slf4j")
                .or(nameMatching("io\\.levee\\.activemq\\.admin\\.Monitor.*")))
        .check(
            new ClassFileImporter()
                .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                .importPackages("io.levee.monitor"));
  }
}
