package io.levee.activemq.admin;

import static io.levee.Branches.xid;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.activemq.XaBrokerCase;
import io.levee.leveldb.StoreBackup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.management.openmbean.CompositeData;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The MBean's backup operation on a running broker. */
final class BackupControlTest extends XaBrokerCase {

  @TempDir private Path backup;

  private CompositeData backUp(Object target) throws Exception {
    return (CompositeData)
        manage("backup", new Object[] {target.toString()}, String.class.getName());
  }

  @Test
  void aBrokerStartsOnTheRestoredDirectoryWithItsPreparedBranch(@TempDir Path other)
      throws Exception {
    put("before");
    prepareSend(1, "prepared");
    CompositeData result = backUp(backup);
    put("after");
    assertThat((long) result.get("copiedBytes")).isPositive().isEqualTo(result.get("bytes"));

    Path restored = other.resolve("levee");
    StoreBackup.restore(backup, restored);
    assertThat(restored.resolve("broker")).hasContent("xa");
    server.storeIn(restored);
    restart("0");

    assertThat(recovered()).containsExactly(xid(1));
    resource.commit(xid(1), false);
    assertThat(drain()).containsExactly("before", "prepared");
  }

  @Test
  void aFailedBackupDoesNotStopTheBroker() throws Exception {
    Files.writeString(backup.resolve("backup.manifest"), "damaged");

    assertThatThrownBy(() -> backUp(backup))
        .rootCause()
        .isInstanceOf(IOException.class)
        .hasMessageContaining("backup.manifest is damaged");
    assertThatThrownBy(() -> backUp("relative")).rootCause().hasMessageContaining("absolute");
    Path inside = adapter.getDirectory().toPath().toAbsolutePath().resolve("store/a/b");
    assertThatThrownBy(() -> backUp(inside)).rootCause().hasMessageContaining("inside the store");
    assertThat(inside.getParent()).doesNotExist();

    put("still running");
    assertThat(broker.isStopping()).isFalse();
  }
}
