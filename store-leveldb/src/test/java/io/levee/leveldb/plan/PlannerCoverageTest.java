package io.levee.leveldb.plan;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.levee.leveldb.change.Intent;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Java 17 has no exhaustive switch over a sealed type, so the compiler cannot check this. */
class PlannerCoverageTest {

  @Test
  void plannerHasExactlyOneBranchForEachIntent() {
    List<String> intents =
        Stream.of(Intent.class.getPermittedSubclasses()).map(Class::getName).toList();
    List<String> branches =
        new ClassFileImporter()
            .importClass(Planner.class).getInstanceofChecks().stream()
                .map(check -> check.getRawType().getName())
                .toList();

    assertThat(branches).isNotEmpty().containsExactlyInAnyOrderElementsOf(intents);
  }
}
