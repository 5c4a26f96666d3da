package io.levee.ratis;

import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Test;

/** The direction rules inside the replication module. */
class ReplicationLayeringTest {

  private static final JavaClasses MODULE =
      new ClassFileImporter()
          .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
          .importPackages("io.levee.ratis");

  @Test
  void theNodeAndTheAdminClientMeetOnlyInTheControlProtocol() {
    var layers =
        layeredArchitecture()
            .consideringOnlyDependenciesInLayers()
            .ensureAllClassesAreContainedInArchitecture()
            .layer("provider")
            .definedBy("io.levee.ratis");
    for (String name : new String[] {"node", "admin", "control", "directory", "log", "security"}) {
      layers = layers.layer(name).definedBy("io.levee.ratis." + name);
    }
    layers
        .whereLayer("provider")
        .mayNotBeAccessedByAnyLayer()
        .whereLayer("node")
        .mayOnlyBeAccessedByLayers("provider")
        .whereLayer("admin")
        .mayOnlyBeAccessedByLayers("provider")
        .whereLayer("control")
        .mayOnlyBeAccessedByLayers("node", "admin")
        .whereLayer("directory")
        .mayOnlyAccessLayers("log")
        .whereLayer("log")
        .mayNotAccessAnyLayer()
        .whereLayer("security")
        .mayNotAccessAnyLayer()
        .check(MODULE);
  }

  @Test
  void theFormatOfEntriesDoesNotDependOnRatis() {
    noClasses()
        .that()
        .resideInAPackage("io.levee.ratis.log")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("org.apache.ratis..")
        .check(MODULE);
  }

  @Test
  void nothingUsesRatisClient() {
    noClasses()
        .should()
        .dependOnClassesThat()
        .haveFullyQualifiedName("org.apache.ratis.client.RaftClient")
        .because("it would retry a batch on a leader whose store it was not planned for")
        .check(MODULE);
  }

  @Test
  void everyChannelComesFromTransportSecurity() {
    noClasses()
        .that()
        .resideOutsideOfPackage("io.levee.ratis.security")
        .should()
        .callMethodWhere(target(nameMatching("forAddress|forTarget|usePlaintext")))
        .because("another channel could bypass TLS")
        .check(MODULE);
  }
}
