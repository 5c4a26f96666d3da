package io.levee.leveldb;

import static io.levee.leveldb.StoreOptions.DEFAULT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.levee.engine.IndexType;
import io.levee.leveldb.engine.EngineOptions;
import org.junit.jupiter.api.Test;

class StoreOptionsTest {

  @Test
  void optionsWithTheSameValuesAreEqual() {
    StoreOptions changed = DEFAULT.withMaxOpenFiles(300).withFlushCommits(1);

    assertThat(changed)
        .isEqualTo(DEFAULT.withFlushCommits(1).withMaxOpenFiles(300))
        .hasSameHashCodeAs(DEFAULT.withFlushCommits(1).withMaxOpenFiles(300))
        .isNotEqualTo(DEFAULT);
    assertThat(changed.withMaxOpenFiles(200).withFlushCommits(0)).isEqualTo(DEFAULT);
  }

  @Test
  void aValueOutOfRangeIsNamed() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> DEFAULT.withMaxOpenFiles(73))
        .withMessage("maxOpenFiles must be 74 to 50000, not 73");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> DEFAULT.withMaxBodyBytes(1024))
        .withMessage("inlineBytes 4096 exceeds maxBodyBytes 1024");
  }

  @Test
  void theEngineGetsTheOptionsThatItShares() {
    EngineOptions engine =
        DEFAULT.withIndex(IndexType.ROCKSDB).withWriteBufferBytes(1 << 20).engineOptions();

    assertThat(engine.index()).contains(IndexType.ROCKSDB);
    assertThat(engine.writeBufferBytes()).isEqualTo(1 << 20);
  }
}
