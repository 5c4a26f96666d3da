package io.levee.activemq;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.JavaPackage;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.access.StoreAccess;
import io.levee.activemq.admin.MessageScan;
import io.levee.activemq.admin.OfflineJobs;
import io.levee.activemq.admin.OfflineStore;
import io.levee.activemq.host.CursorMembers;
import io.levee.activemq.queue.PagedMessages;
import io.levee.store.Internal;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The dependency rules between the adapter's packages. */
final class PackageDependencyTest {

  private static final String ROOT = "io.levee.activemq";

  private static final JavaClasses MAIN =
      new ClassFileImporter()
          .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
          .importPackages(ROOT);

  /** The one exception: {@code admin} implements the public interface of the metrics. */
  @Test
  void theSubpackagesDoNotUseTheBeans() {
    noClasses()
        .that()
        .resideOutsideOfPackage(ROOT)
        .should()
        .dependOnClassesThat(resideInAPackage(ROOT).and(not(equivalentTo(StoreFiguresMBean.class))))
        .check(MAIN);
  }

  @Test
  void theSchemaUsesNoPartOfTheRunningAdapter() {
    noClasses()
        .that()
        .resideInAPackage(ROOT + ".schema..")
        .should()
        .dependOnClassesThat(
            resideInAPackage(ROOT + "..")
                .and(not(resideInAPackage(ROOT + ".schema..")))
                .and(not(belongToAnyOf(StoreAccess.class, AdapterLog.class))))
        .check(MAIN);
  }

  /** A package uses only those before it. The architecture page shows the same order. */
  @Test
  void eachPackageUsesOnlyThoseBelowIt() {
    List<String> order =
        List.of(
            "access",
            "host",
            "schema",
            "scheduler",
            "limit",
            "transaction",
            "destination",
            "queue",
            "redelivery",
            "deadletter",
            "failover",
            "fanout",
            "logtopic",
            "migration",
            "lifecycle",
            "admin");
    assertThat(MAIN.getPackage(ROOT).getSubpackagesInTree())
        .extracting(JavaPackage::getRelativeName)
        .containsExactlyInAnyOrderElementsOf(order);
    for (int i = 1; i < order.size(); i++) {
      noClasses()
          .that()
          .resideInAnyPackage(
              order.subList(0, i).stream().map(name -> ROOT + "." + name).toArray(String[]::new))
          .should()
          .dependOnClassesThat()
          .resideInAPackage(ROOT + "." + order.get(i))
          .check(MAIN);
    }
  }

  @Test
  void onlyToolsUseTheOfflineFacade() {
    var facade = belongToAnyOf(OfflineStore.class, OfflineJobs.class, MessageScan.class);
    noClasses().that(not(facade)).should().dependOnClassesThat(facade).check(MAIN);
  }

  /** ActiveMQ's own method for new messages takes them too. */
  @Test
  void onlyOnePackageTakesTheLocksOfAQueue() {
    var ofAQueue =
        target(owner(equivalentTo(CursorMembers.class)))
            .and(not(target(nameMatching("shrink|pendingLock"))));
    noClasses()
        .that()
        .resideOutsideOfPackages(ROOT + ".queue", ROOT + ".host")
        .should()
        .callMethodWhere(ofAQueue)
        .orShould()
        .callMethodWhere(
            target(owner(equivalentTo(PagedMessages.class)))
                .and(target(nameMatching("locked|under"))))
        .check(MAIN);
    classes().that().haveSimpleName("PagedMessages").should().callMethodWhere(ofAQueue).check(MAIN);
  }

  @Test
  void onlyOnePackageUsesReflection() {
    noClasses()
        .that()
        .resideOutsideOfPackage(ROOT + ".host")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("java.lang.reflect..", "java.lang.invoke..", "sun.misc..")
        .orShould()
        .callMethodWhere(
            target(owner(equivalentTo(Class.class)))
                .and(target(nameMatching("forName|get(Declared)?(Field|Method|Constructor)s?"))))
        .check(MAIN);
  }

  /** Such a class could use package-private members without the check at the start. */
  @Test
  void noClassIsInAPackageOfActiveMq() {
    classes()
        .should()
        .resideInAPackage(ROOT + "..")
        .check(
            new ClassFileImporter()
                .importUrl(AdapterLog.class.getProtectionDomain().getCodeSource().getLocation()));
  }

  @Test
  void everySubpackageIsMarkedInternal() {
    assertThat(MAIN.getPackage(ROOT).getSubpackagesInTree())
        .isNotEmpty()
        .allSatisfy(
            each -> assertThat(each.isAnnotatedWith(Internal.class)).as(each.getName()).isTrue());
  }

  @Test
  void noPublicSignatureOfTheBeansExposesAnInternalType() {
    assertThat(MAIN.getPackage(ROOT).getClasses())
        .filteredOn(type ->
            type.getModifiers().contains(JavaModifier.PUBLIC)
                || type.isEquivalentTo(AdapterSettings.class))
        .flatMap(JavaClass::getMembers)
        .filteredOn(member ->
            member.getModifiers().contains(JavaModifier.PUBLIC)
                || member.getModifiers().contains(JavaModifier.PROTECTED))
        .flatMap(JavaMember::getAllInvolvedRawTypes)
        .isNotEmpty()
        .noneMatch(type -> type.getPackageName().startsWith(ROOT + "."));
  }

  @Test
  void theSubpackagesLogUnderTheNameOfTheAdapter() {
    assertThat(AdapterLog.NAME).isEqualTo(LeveePersistenceAdapter.class.getName());
  }
}
