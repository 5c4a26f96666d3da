package io.levee.narayana;

import static org.assertj.core.api.Assertions.assertThat;

import com.arjuna.ats.arjuna.common.Uid;
import com.arjuna.ats.arjuna.objectstore.StoreManager;
import com.arjuna.ats.arjuna.state.OutputObjectState;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TransactionLogTest {

  private static final String TYPE = "/StateManager/Test";

  /** A file that was open before keeps its content only if it is replaced, not truncated. */
  @Test
  void anEntryIsReplacedAtomically(@TempDir Path log) throws Exception {
    Uid id = new Uid();
    try (Narayana _ = Narayana.builder(log, "log-test").start()) {
      write(id, "first");
      try (Stream<Path> files = Files.walk(log);
          InputStream before =
              Files.newInputStream(files.filter(Files::isRegularFile).findAny().orElseThrow())) {
        write(id, "second");

        assertThat(before.readAllBytes()).asString().contains("first");
      }
      assertThat(StoreManager.getRecoveryStore().read_committed(id, TYPE).unpackString())
          .isEqualTo("second");
    }
  }

  private static void write(Uid id, String text) throws Exception {
    OutputObjectState state = new OutputObjectState(id, TYPE);
    state.packString(text);
    assertThat(StoreManager.getRecoveryStore().write_committed(id, TYPE, state)).isTrue();
  }
}
