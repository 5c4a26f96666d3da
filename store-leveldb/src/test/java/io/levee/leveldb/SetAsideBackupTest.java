package io.levee.leveldb;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.leveldb.archive.RestorePoint;
import io.levee.leveldb.damage.DamagedRecords.Damaged;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.Keys;
import io.levee.store.Bytes;
import io.levee.store.ProgressListener;
import io.levee.store.StoreException.Code;
import io.levee.store.StoreTransaction;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Backups and bases of a store with a damaged item and a damaged message of a log topic. */
final class SetAsideBackupTest extends ArchiveCase {

  @Test
  void onlyWhatIsSetAsideIsLeftOut() throws Exception {
    open(live, OPTIONS);
    store.topics().create("events", TopicOptions.KEEP_ALL);
    store.collections().declare("stock");
    for (String text : List.of("first", "victim", "third")) {
      StoreTransaction transaction = store.begin();
      transaction.append("events", TopicMessage.of(Bytes.utf8(text)));
      transaction.put("stock", Bytes.utf8(text), Bytes.utf8(text));
      transaction.commit();
    }
    Damaged pack = damage(KeyFamily.MESSAGE_PACK);
    Damaged item = damage(KeyFamily.ITEM);
    store.damagedRecords().setAside(List.of(pack));
    assertRefused(Code.CORRUPT, "was not backed up", () -> store.backupTo(backup));

    store.damagedRecords().setAside(List.of(item));

    List<String> leftOut = store.backupTo(backup).warnings();
    assertThat(leftOut)
        .satisfiesExactly(
            line -> assertThat(line).contains("message 2 of log://events"),
            line -> assertThat(line).contains("of collection stock"));
    store.close();
    start(live).close();
    assertThat(restore(RestorePoint.NEWEST).warnings()).isEqualTo(leftOut);
    Path fromBackup = root.resolve("from-backup");
    assertThat(StoreBackup.restore(backup, fromBackup, OPTIONS, ProgressListener.NONE).warnings())
        .isEqualTo(leftOut);
    for (Path directory : List.of(restored, fromBackup)) {
      try (Engine copy = LevelDbEngine.openReadOnly(directory, OPTIONS.engineOptions()).engine()) {
        assertThat(StoreCheck.faults(copy)).isEmpty();
        for (KeyFamily family : List.of(KeyFamily.MESSAGE_PACK, KeyFamily.ITEM)) {
          assertThat(List.of("first", "victim", "third"))
              .map(text -> keysWith(copy, family, text).size())
              .containsExactly(1, 0, 1);
        }
      }
    }
    assertRefused(Code.DIRECTORY_UNUSABLE, "has an archive", () -> open(restored, 0));
  }

  private Damaged damage(KeyFamily family) {
    byte[] key = keysWith(engine, family, "victim").getFirst();
    byte[] value = engine.get(key).orElseThrow();
    value[value.length - 1] ^= 1;
    Batch batch = new Batch();
    batch.put(key, value);
    engine.write(batch, Durability.SYNC);
    return new Damaged(Bytes.wrap(key), false);
  }

  private static List<byte[]> keysWith(Engine engine, KeyFamily family, String text) {
    List<byte[]> keys = new ArrayList<>();
    engine.scan(
        Keys.family(family),
        (key, value) ->
            !new String(value, StandardCharsets.ISO_8859_1).contains(text) || keys.add(key));
    return keys;
  }
}
