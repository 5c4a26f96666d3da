package io.levee.leveldb.key;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.store.Bytes;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** Archives keep these bytes, so they must not change. */
final class EditMarkTest {
  @Test
  void theStoredFormIsFixed() {
    byte[] stored =
        HexFormat.of().parseHex("00" + "65646974" + "00005c1e07a9d3f2" + "01" + "6162" + "6179");
    EditMark mark = new EditMark(0x5c1e07a9d3f2L, true, Bytes.utf8("ab"), Bytes.utf8("ay"));

    assertThat(mark.toKey()).isEqualTo(stored);
    assertThat(EditMark.fromKey(stored)).contains(mark);
    assertThat(EditMark.fromKey(Keys.store("some other long name"))).isEmpty();
  }
}
