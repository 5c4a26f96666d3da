package io.levee.cli;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.levee.activemq.admin.MessageScan;
import io.levee.activemq.admin.OfflineJobs;
import io.levee.activemq.admin.OfflineStore;
import org.junit.jupiter.api.Test;

/** The dependency directions between the command's packages. */
final class LayeringTest {
  private static final JavaClasses CLI =
      new ClassFileImporter()
          .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
          .importPackages("io.levee.cli");

  @Test
  void theSubpackagesHaveNoCycles() {
    slices().matching("io.levee.cli.(*)..").should().beFreeOfCycles().check(CLI);
  }

  @Test
  void exportAndImportShareOnlyTheFormat() {
    slices().matching("io.levee.cli.transfer.(*)").should().beFreeOfCycles().check(CLI);
    noClasses()
        .that()
        .resideInAnyPackage("..transfer.load", "..transfer.format")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("..transfer", "..transfer.(scan|dump|kahadb)")
        .check(CLI);
  }

  @Test
  void ofTheAdapterOnlyTheApiTheSchemaAndTheOfflineFacadeAreUsed() {
    noClasses()
        .should()
        .dependOnClassesThat(
            resideInAPackage("io.levee.activemq..")
                .and(resideOutsideOfPackages("io.levee.activemq", "io.levee.activemq.schema"))
                .and(not(belongToAnyOf(OfflineStore.class, OfflineJobs.class, MessageScan.class))))
        .check(CLI);
  }

  @Test
  void noSubpackageDependsOnTheRoot() {
    noClasses()
        .that()
        .resideOutsideOfPackage("io.levee.cli")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("io.levee.cli")
        .check(CLI);
  }

  @Test
  void sharedPackagesDependOnNoCommand() {
    noClasses()
        .that()
        .resideInAnyPackage("io.levee.cli.console", "io.levee.cli.option")
        .should()
        .dependOnClassesThat(
            resideInAPackage("io.levee.cli..")
                .and(resideOutsideOfPackages("io.levee.cli.console", "io.levee.cli.option")))
        .check(CLI);
  }
}
