package io.levee.narayana.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.narayana.recovery.Problems.Kind;
import io.levee.narayana.recovery.Problems.Problem;
import io.levee.store.BranchId;
import io.levee.store.Bytes;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ProblemsTest {

  private final Problems problems = new Problems();

  @Test
  void theRunningCommitsOfAnotherNodeAreNeitherReportedNorPolled() {
    for (String transaction : new String[] {"first", "second", "third"}) {
      findForeign(transaction);

      assertThat(problems.count()).isZero();
      assertThat(problems.needingOperator()).isEmpty();
      assertThat(problems.isUrgent()).isFalse();
    }

    findForeign("third");

    assertThat(problems.isUrgent()).isTrue();
  }

  private void findForeign(String transaction) {
    BranchId branch = new BranchId(1, Bytes.utf8(transaction), Bytes.EMPTY);
    problems.update(Map.of(branch, new Problem(Kind.FOREIGN, transaction)));
  }
}
