package io.levee.testkit;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.levee.store.Internal;
import io.levee.testkit.model.ModelStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the dependency directions between the test kit's packages. */
@Tag("slow")
class TestKitLayeringTest {

  private static final String ROOT = "io.levee.testkit";
  private static final JavaClasses TEST_KIT =
      new ClassFileImporter()
          .importUrl(ModelStore.class.getProtectionDomain().getCodeSource().getLocation());

  @Test
  void subpackagesHaveNoCycles() {
    slices().matching(ROOT + ".(**)").should().beFreeOfCycles().check(TEST_KIT);
  }

  @Test
  void contractsModelAndGeneratorsAreIndependent() {
    slices().matching(ROOT + ".(*)..").should().notDependOnEachOther().check(TEST_KIT);
  }

  /** None of the allowed types uses a subpackage, so there is no cycle through the root either. */
  @Test
  void subpackagesUseOnlyFixtureTypesOfTheRoot() {
    var fixtureTypes =
        belongToAnyOf(
            ManualClock.class, Seeds.class, StoreFixture.class, StoreLimits.class, StoreText.class);

    noClasses()
        .that()
        .resideOutsideOfPackage(ROOT)
        .should()
        .dependOnClassesThat(resideInAPackage(ROOT).and(not(fixtureTypes)))
        .check(TEST_KIT);
    noClasses()
        .that(fixtureTypes)
        .should()
        .dependOnClassesThat()
        .resideInAPackage(ROOT + ".*..")
        .check(TEST_KIT);
  }

  @Test
  void subpackagesAreMarkedInternal() {
    assertThat(TEST_KIT.getPackage(ROOT).getSubpackagesInTree())
        .isNotEmpty()
        .allMatch(each -> each.isAnnotatedWith(Internal.class));
  }
}
