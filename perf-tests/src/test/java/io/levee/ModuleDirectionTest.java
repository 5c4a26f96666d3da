package io.levee;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Test;

/** The dependency rules between modules, checked on their class files. */
class ModuleDirectionTest {

  private static final String JMS_WRAPPERS =
      "io\\.levee\\.dtx\\.narayana\\.(NamedConnectionFactory|JmsProxy)";

  /** Shared with other tests, because the import takes seconds. */
  static final JavaClasses LEVEE =
      new ClassFileImporter()
          .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
          .importPackages("io.levee");

  /** These calls can write a final field. A {@code VarHandle} cannot, so use that. */
  @Test
  void noShippedClassCanWriteAFinalField() {
    String setter =
        "(java\\.lang\\.reflect\\.Field\\.set(?!Accessible)\\w*|.*\\.unreflectSetter|.*\\.Unsafe\\.\\w+"
            + "|.*ReflectionUtils\\.setField|.*DirectFieldAccessor\\..*)\\(.*";
    noClasses()
        .that()
        .resideOutsideOfPackages("io.levee.faults..", "io.levee.perf..", "io.levee.system..")
        .should()
        .accessTargetWhere(
            describe("sets a field", access -> access.getTarget().getFullName().matches(setter)))
        .because("Java 26 warns of a write to a final field, and a later Java forbids it")
        .check(LEVEE);
    noFields()
        .that()
        .areAnnotatedWith(
            describe("injected", mark -> mark.getRawType().getName().startsWith("picocli.")))
        .should()
        .beFinal()
        .because("picocli sets them by reflection")
        .check(LEVEE);
  }

  @Test
  void theApiStandsOnTheJdkAlone() {
    classes()
        .that()
        .resideInAPackage("io.levee.store..")
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage("java..", "io.levee.store..")
        .because("whoever implements or uses the store must need nothing else")
        .check(LEVEE);
  }

  @Test
  void theEngineSeamStandsOnTheJdkAlone() {
    classes()
        .that()
        .resideInAPackage("io.levee.engine..")
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage("java..", "io.levee.engine..")
        .because("an engine can be chosen only when the seam knows none")
        .check(LEVEE);
  }

  @Test
  void theRocksDbBindingKnowsTheEngineSeamOnly() {
    classes()
        .that()
        .resideInAPackage("io.levee.rocksdb..")
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage("java..", "io.levee.rocksdb..", "io.levee.engine..", "org.rocksdb..")
        .because("the store's tests need it on machines without LevelDB")
        .check(LEVEE);
  }

  @Test
  void theStoreKnowsNoBrokerAndNoTransactionManager() {
    classes()
        .that()
        .resideInAPackage("io.levee.leveldb..")
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage(
            "java..",
            "io.levee.leveldb..",
            "io.levee.store..",
            "io.levee.engine..",
            "org.slf4j..",
            "org.iq80.leveldb..",
            "org.fusesource.leveldbjni..",
            "org.fusesource.hawtjni..")
        .because("the store serves programs without a broker too")
        .check(LEVEE);
  }

  @Test
  void distributedTransactionsKnowTheApiOnly() {
    classes()
        .that()
        .resideInAPackage("io.levee.dtx..")
        .and()
        .resideOutsideOfPackage("io.levee.dtx.narayana..")
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage("java..", "javax.transaction.xa..", "io.levee.dtx", "io.levee.store..")
        .because("any store can be driven by it, and any transaction manager can drive it")
        .check(LEVEE);
  }

  @Test
  void onePackageOfDistributedTransactionsKnowsNarayana() {
    classes()
        .that()
        .resideInAPackage("io.levee.dtx.narayana..")
        .and()
        .haveNameNotMatching(JMS_WRAPPERS)
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage(
            "java..", "javax.transaction.xa..", "io.levee.dtx..", "com.arjuna..", "org.jboss.tm..")
        .because("whoever loads it needs Narayana on the class path, and nothing else")
        .check(LEVEE);
    classes()
        .that()
        .haveNameMatching(JMS_WRAPPERS)
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage("java..", "javax.transaction.xa..", "io.levee.dtx..", "jakarta.jms")
        .check(LEVEE);
    noClasses()
        .that()
        .resideInAPackage("io.levee.dtx..")
        .and()
        .haveNameNotMatching(JMS_WRAPPERS)
        .should()
        .dependOnClassesThat()
        .haveNameMatching(JMS_WRAPPERS)
        .because("the others must load without the JMS API")
        .check(LEVEE);
  }

  @Test
  void narayanaUsesRecoveryAndRecoveryUsesThePools() {
    noClasses()
        .that()
        .resideInAPackage("io.levee.narayana.jdbc..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("io.levee.narayana", "io.levee.narayana.recovery..", "com.arjuna..")
        .check(LEVEE);
    noClasses()
        .that()
        .resideInAPackage("io.levee.narayana.recovery..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("io.levee.narayana", "io.agroal..")
        .check(LEVEE);
  }

  @Test
  void metersKnowTheApiAndMicrometerOnly() {
    classes()
        .that()
        .resideInAPackage("io.levee.micrometer..")
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage(
            "java..", "io.levee.micrometer..", "io.levee.store..", "io.micrometer.core..")
        .because("any store can be watched by it, with a broker and without")
        .check(LEVEE);
    noClasses()
        .that()
        .resideOutsideOfPackages("io.levee.micrometer..", "io.levee.spring..")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("io.micrometer..")
        .because("whoever does not measure with it does without it")
        .check(LEVEE);
  }

  @Test
  void theShellKnowsTheApiOnly() {
    classes()
        .that()
        .resideInAPackage("io.levee.shell..")
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage(
            "java..",
            "io.levee.shell..",
            "io.levee.store..",
            "org.antlr.v4.runtime..",
            "com.fasterxml.jackson..",
            "org.jline..",
            "org.slf4j..")
        .because("statements run on any store, and do nothing that a program could not do")
        .check(LEVEE);
    noClasses()
        .that()
        .resideOutsideOfPackage("io.levee.shell..")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("org.antlr..")
        .because("whoever does not run statements does without their grammar")
        .check(LEVEE);
  }

  @Test
  void theBrokerIsNamedInTheAdapterAndAboveOnly() {
    noClasses()
        .that()
        .resideOutsideOfPackages(
            "io.levee.activemq..",
            "io.levee.cli..",
            "io.levee.perf..",
            "io.levee.spring",
            "io.levee.system",
            "io.levee.faults.cluster..",
            "io.levee.faults.shared..",
            "io.levee.faults.embedded..",
            "io.levee.faults.xa..")
        .and()
        .haveNameNotMatching(JMS_WRAPPERS) // they have a rule of their own
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("jakarta.jms..", "org.apache.activemq..")
        .because("the adapter translates, and nothing below it speaks the broker's language")
        .check(LEVEE);
  }

  @Test
  void nothingDependsOnTheToolsOrTheMeasurements() {
    noClasses()
        .that()
        .resideOutsideOfPackages("io.levee.cli..", "io.levee.perf..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("io.levee.cli..", "io.levee.perf..")
        .because("they stand at the end of every arrow")
        .check(LEVEE);
  }

  @Test
  void onlyTheCommandsOfLeveePerfUseTheFaultCampaigns() {
    noClasses()
        .that()
        .resideOutsideOfPackages("io.levee.faults..", "io.levee.perf")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("io.levee.faults..")
        .because("neither the product nor a measurement injects faults")
        .check(LEVEE);
  }

  @Test
  void theFaultHarnessKnowsNoCampaign() {
    String[] harness = {
      "io.levee.faults.harness", "io.levee.faults.history", "io.levee.faults.system"
    };
    noClasses()
        .that()
        .resideInAnyPackage(harness)
        .should()
        .dependOnClassesThat(
            resideInAnyPackage("io.levee.faults..").and(resideOutsideOfPackages(harness)))
        .because("any topology, workload or fault can be combined with it")
        .check(LEVEE);
  }

  @Test
  void theLauncherNeedsTheJdkOnly() {
    classes()
        .that()
        .resideInAPackage("io.levee.testkit.process")
        .and()
        .doNotHaveSimpleName("package-info")
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage("java..", "io.levee.testkit.process")
        .because("campaigns run it with any build of the store")
        .check(LEVEE);
  }

  @Test
  void thePackagesOfMeasurementsAndCampaignsHaveNoCycles() {
    slices()
        .matching("io.levee.(**)")
        .should()
        .beFreeOfCycles()
        .check(LEVEE.that(resideInAnyPackage("io.levee.perf..", "io.levee.faults..")));
  }

  @Test
  void theTestKitKnowsTheSeamsOnly() {
    noClasses()
        .that()
        .resideInAPackage("io.levee.testkit..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("io.levee.leveldb..", "io.levee.activemq..", "io.levee.dtx..")
        .because("it examines any store, not this one")
        .allowEmptyShould(true)
        .check(LEVEE);
  }
}
