package io.levee.leveldb;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.name;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.conditions.ArchPredicates.are;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.levee.engine.Engine;
import io.levee.engine.WritePipeline;
import io.levee.leveldb.change.DestinationImage;
import io.levee.leveldb.change.Image;
import io.levee.leveldb.change.SubscriptionImage;
import io.levee.leveldb.commit.Committer;
import io.levee.leveldb.engine.directory.BrokerLayout;
import io.levee.leveldb.recovery.Recovery;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The direction rules inside the store, read from its class files. */
class LayeringTest {

  private static final JavaClasses STORE =
      new ClassFileImporter()
          .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
          .importPackages("io.levee.leveldb");

  /** The packages that do the store's work, between the entry points and the planners. */
  private static final String[] JOBS =
      Stream.of(
              "commit",
              "damage",
              "edit",
              "expiry",
              "heap",
              "housekeeping",
              "lease",
              "monitor",
              "read",
              "recovery",
              "topic",
              "topic.housekeeping",
              "transaction",
              "visible",
              "xa")
          .map(name -> "io.levee.leveldb." + name)
          .toArray(String[]::new);

  @Test
  void thePackagesHaveNoCycles() {
    slices().matching("io.levee.leveldb.(**)").should().beFreeOfCycles().check(STORE);
  }

  @Test
  void importsGoFromTheRootThroughPlanAndChangeToKeys() {
    layeredArchitecture()
        .consideringOnlyDependenciesInLayers()
        .ensureAllClassesAreContainedInArchitecture()
        .layer("cluster")
        .definedBy("io.levee.leveldb.cluster")
        .layer("root")
        .definedBy("io.levee.leveldb")
        .layer("tools")
        .definedBy("io.levee.leveldb.tools..")
        .layer("archive")
        .definedBy("io.levee.leveldb.archive..")
        .layer("jobs")
        .definedBy(JOBS)
        .layer("plan")
        .definedBy(
            "io.levee.leveldb.plan", "io.levee.leveldb.plan.draft", "io.levee.leveldb.topic.plan")
        .layer("change")
        .definedBy("io.levee.leveldb.change")
        .layer("key")
        .definedBy("io.levee.leveldb.key")
        .layer("engine")
        .definedBy("io.levee.leveldb.engine..")
        .layer("measure")
        .definedBy("io.levee.leveldb.measure")
        .whereLayer("cluster")
        .mayNotBeAccessedByAnyLayer()
        .whereLayer("root")
        .mayOnlyBeAccessedByLayers("cluster")
        .whereLayer("tools")
        .mayOnlyBeAccessedByLayers("root")
        .whereLayer("archive")
        .mayOnlyBeAccessedByLayers("root")
        .whereLayer("jobs")
        .mayOnlyBeAccessedByLayers("root", "tools", "archive")
        .whereLayer("plan")
        .mayOnlyBeAccessedByLayers("root", "tools", "jobs")
        .whereLayer("change")
        .mayOnlyBeAccessedByLayers("root", "tools", "jobs", "plan")
        .whereLayer("key")
        .mayOnlyBeAccessedByLayers("root", "tools", "archive", "jobs", "plan", "change")
        .whereLayer("engine")
        .mayOnlyBeAccessedByLayers("root", "archive")
        .whereLayer("measure")
        .mayOnlyBeAccessedByLayers("root", "archive", "jobs")
        .because("a decision must not know how it is carried out, nor a format why it is written")
        .check(STORE);
  }

  @Test
  void theRunningStoreUsesNeitherCheckNorRepair() {
    var tools =
        resideInAnyPackage("io.levee.leveldb.tools..", "io.levee.leveldb.engine.salvage")
            .or(belongToAnyOf(StoreCheck.class, StoreRepair.class, InPlaceRepair.class));
    noClasses()
        .that(not(tools))
        .and(not(belongToAnyOf(RestoreRun.class))) // repairs the closed store that it has written
        .should()
        .dependOnClassesThat(tools)
        .because("a reader of the running store must be able to skip them")
        .check(STORE);
  }

  @Test
  void eachPartOfLogTopicsIsUsedOnlyByItsCounterpartInTheCore() {
    assertUsedOnlyBy("topic.plan", "plan", "commit", "topic");
    assertUsedOnlyBy("tools.check.topic", "tools.check");
    assertUsedOnlyBy("tools.repair.topic", "tools.repair");
    assertUsedOnlyBy("topic.housekeeping", "StoreComponents");
  }

  @Test
  void anArchiveIsReadWithoutItsWriterAndOnlyTheWriterReadsTheLog() {
    assertUsedOnlyBy(
        "archive.files", "archive.read", "archive.write", "StoreArchive", "StoreBackup");
    assertUsedOnlyBy("archive.read", "archive.select", "StoreArchive");
    assertUsedOnlyBy("engine.log", "engine", "engine.salvage", "archive.write");
    noClasses()
        .that()
        .resideInAnyPackage("io.levee.leveldb.archive.files", "io.levee.leveldb.archive.read")
        .should()
        .dependOnClassesThat(resideInAnyPackage("io.levee.leveldb.archive.write"))
        .check(STORE);
  }

  /** These classes are public only because two packages share them. */
  @Test
  void sharedStateStaysInsideItsMechanism() {
    assertUsedOnlyBy("tools.check.findings", "tools.check", "tools.check.topic");
    assertUsedOnlyBy("tools.repair.context", "tools.repair", "tools.repair.topic");
    noClasses()
        .that()
        .resideOutsideOfPackages("io.levee.leveldb.plan..", "io.levee.leveldb.topic.plan")
        .and()
        .doNotHaveFullyQualifiedName("io.levee.leveldb.commit.CommitPlanner")
        .should()
        .dependOnClassesThat(
            nameMatching(
                "io\\.levee\\.leveldb\\.(plan\\.draft\\.\\w*Draft|topic\\.plan\\.\\w+Planner)"))
        .because("only planners add to a draft")
        .check(STORE);
  }

  /** Each user is a package of the store, without its sub-packages, or a class of the root. */
  private static void assertUsedOnlyBy(String used, String... users) {
    String allowed =
        Stream.concat(Stream.of(used), Stream.of(users))
            .map(Pattern::quote)
            .collect(Collectors.joining("|"));
    noClasses()
        .that()
        .haveNameNotMatching("io\\.levee\\.leveldb\\.(" + allowed + ")([.$][^.]+)?")
        .should()
        .dependOnClassesThat(resideInAnyPackage("io.levee.leveldb." + used))
        .check(STORE);
  }

  @Test
  void insideTheEngineLogAndIndexDoNotKnowEachOther() {
    layeredArchitecture()
        .consideringOnlyDependenciesInLayers()
        .layer("store")
        .definedBy("io.levee.leveldb")
        .layer("engine")
        .definedBy("io.levee.leveldb.engine")
        .layer("log")
        .definedBy("io.levee.leveldb.engine.log")
        .layer("index")
        .definedBy("io.levee.leveldb.engine.index..")
        .layer("migration")
        .definedBy("io.levee.leveldb.engine.migration")
        .layer("backup")
        .definedBy("io.levee.leveldb.engine.backup")
        .layer("session")
        .definedBy("io.levee.leveldb.engine.session")
        .layer("salvage")
        .definedBy("io.levee.leveldb.engine.salvage")
        .layer("resync")
        .definedBy("io.levee.leveldb.engine.resync")
        .layer("directory")
        .definedBy("io.levee.leveldb.engine.directory")
        .whereLayer("engine")
        .mayOnlyBeAccessedByLayers("store", "salvage")
        .whereLayer("log")
        .mayOnlyBeAccessedByLayers("engine", "salvage")
        .whereLayer("migration")
        .mayOnlyBeAccessedByLayers("engine", "salvage")
        .whereLayer("index")
        .mayOnlyBeAccessedByLayers("engine", "migration", "salvage")
        .whereLayer("session")
        .mayOnlyBeAccessedByLayers("store", "engine")
        .whereLayer("backup")
        .mayOnlyBeAccessedByLayers("store", "engine", "session")
        .whereLayer("directory")
        .mayOnlyBeAccessedByLayers(
            "engine", "session", "backup", "log", "index", "migration", "salvage", "resync")
        .whereLayer("salvage")
        .mayOnlyBeAccessedByLayers("store")
        .whereLayer("resync")
        .mayOnlyBeAccessedByLayers("salvage", "log", "index", "migration")
        .ignoreDependency(resideInAnyPackage("io.levee.leveldb"), type(BrokerLayout.class))
        .because("the log must work with any index")
        .check(STORE);
  }

  @Test
  void onlyTheIndexAndItsReadersKnowItsFilesAndItsLibrary() {
    assertUsedOnlyBy("engine.index.format", "engine.index", "engine.migration", "engine.salvage");
    assertUsedOnlyBy("engine.index.jni", "engine.index", "engine");
  }

  @Test
  void onlyOneClassNamesTheStorageLibrary() {
    noClasses()
        .that()
        .doNotHaveFullyQualifiedName("io.levee.leveldb.engine.index.jni.LevelDbDatabase")
        .and()
        .haveNameNotMatching("io\\.levee\\.leveldb\\.engine\\.index\\.jni\\.LevelDbDatabase\\$.*")
        .should()
        .dependOnClassesThat(resideInAnyPackage("org.iq80..", "org.fusesource.."))
        .because("misuse of a native handle ends the process; one class is small enough to check")
        .check(STORE);
  }

  @Test
  void noInterruptEndsASync() {
    noClasses()
        .should()
        .callMethod(FileChannel.class, "force", boolean.class)
        .because("it would hide that the disk has failed, which the system tells once")
        .check(STORE);
  }

  @Test
  void onlyTheCommitterWrites() {
    noClasses()
        .that()
        .doNotHaveFullyQualifiedName("io.levee.leveldb.commit.BatchWriter")
        .and() // fills a new engine that no store has open
        .doNotHaveFullyQualifiedName("io.levee.leveldb.engine.StoreCopier")
        .and() // hands on what the committer writes
        .doNotHaveFullyQualifiedName("io.levee.leveldb.measure.MeasuredEngine")
        .and() // fills a new store that nobody has open
        .doNotHaveFullyQualifiedName("io.levee.leveldb.tools.repair.context.TargetWriter")
        .should()
        .callMethodWhere(
            JavaAccess.Predicates.target(name("write"))
                .and(JavaAccess.Predicates.target(owner(type(Engine.class)))))
        .because("the order of commits, and fail-stop, hang on there being one writer")
        .check(STORE);
    noClasses()
        .that()
        .haveNameNotMatching(".*\\.(commit\\.BatchWriter|measure\\.MeasuredEngine.*)")
        .should()
        .callMethodWhere(
            JavaAccess.Predicates.target(name("begin"))
                .and(JavaAccess.Predicates.target(owner(type(WritePipeline.class)))))
        .check(STORE);
    noClasses()
        .that()
        .doNotHaveFullyQualifiedName(Committer.class.getName())
        .should()
        .dependOnClassesThat(name("io.levee.leveldb.commit.BatchWriter"))
        .because("the writer is not thread-safe and relies on the committer's lock")
        .check(STORE);
  }

  @Test
  void onlyChangesAndRecoveryAlterTheImage() {
    noClasses()
        .that()
        .resideOutsideOfPackage("io.levee.leveldb.change")
        .and()
        .doNotHaveFullyQualifiedName(Recovery.class.getName())
        .should()
        .callMethodWhere(
            JavaAccess.Predicates.target(nameMatching("restore.*|raiseLow|addSubscription|applyTo"))
                .and(
                    JavaAccess.Predicates.target(
                        owner(
                            are(
                                type(Image.class)
                                    .or(type(DestinationImage.class))
                                    .or(type(SubscriptionImage.class)))))))
        .because("recovery and operation must be the same code")
        .check(STORE);
  }

  @Test
  void bytesOfKeysAndValuesAreHandledInTheKeyPackageOnly() {
    noClasses()
        .that()
        .resideOutsideOfPackages("io.levee.leveldb.key", "io.levee.leveldb.engine..")
        .and() // only passes bytes to a file
        .doNotHaveFullyQualifiedName("io.levee.leveldb.archive.write.ArchiveDisk$NewFile")
        .should()
        .dependOnClassesThat(type(ByteBuffer.class))
        .because("a format is drawn, and changed, in one place")
        .check(STORE);
  }

  @Test
  void nothingReadsTheClockButThroughTheOptions() {
    noClasses()
        .should()
        .callMethod(System.class, "currentTimeMillis")
        .because("time is a parameter, so that tests can set it")
        .check(STORE);
  }
}
