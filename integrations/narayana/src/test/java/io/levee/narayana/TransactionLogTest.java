package io.levee.narayana;

import static org.assertj.core.api.Assertions.assertThat;

import com.arjuna.ats.arjuna.common.ObjectStoreEnvironmentBean;
import com.arjuna.ats.arjuna.common.Uid;
import com.arjuna.ats.arjuna.objectstore.StoreManager;
import com.arjuna.ats.arjuna.state.OutputObjectState;
import com.arjuna.common.internal.util.propertyservice.BeanPopulator;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullAndEmptySource;
import org.junit.jupiter.params.provider.ValueSource;

final class TransactionLogTest {

  private static final String TYPE = "/StateManager/Test";

  private final ObjectStoreEnvironmentBean settings =
      BeanPopulator.getDefaultInstance(ObjectStoreEnvironmentBean.class);
  private final String usualRoot = settings.getLocalOSRoot();

  @AfterEach
  void restoreRoot() {
    settings.setLocalOSRoot(usualRoot);
  }

  /** A file that was open before keeps its content only if it is replaced, not truncated. */
  @ParameterizedTest
  @NullAndEmptySource
  @ValueSource(strings = {"defaultStore", "own"})
  void anEntryIsReplacedAtomically(String localRoot, @TempDir Path log) throws Exception {
    settings.setLocalOSRoot(localRoot);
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
