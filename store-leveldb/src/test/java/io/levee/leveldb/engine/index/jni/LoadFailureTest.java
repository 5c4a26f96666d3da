package io.levee.leveldb.engine.index.jni;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.IndexType;
import io.levee.leveldb.engine.directory.Mount;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LoadFailureTest {

  private static final Mount PLAIN = new Mount("ext4", List.of("rw"));
  private static final Mount NOEXEC = new Mount("ext4", List.of("rw", "noexec"));

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          LEVELDB | x.dll: Can't find dependent libraries | Visual C++ 2010
          ROCKSDB | x.dll: Can't find dependent libraries | MSVCP140.dll
          LEVELDB | libstdc++.so.6: cannot open shared object file: No such file or directory | libstdc++ is missing
          ROCKSDB | Error loading shared library libstdc++.so.6: No such file or directory | libstdc++ is missing
          LEVELDB | Error loading shared library libstdc++.so.6: No such file or directory | has musl
          LEVELDB | Error relocating x.so: __strdup: symbol not found | has musl
          ROCKSDB | Error loading shared library ld-linux-x86-64.so.2: No such file or directory | ROCKSDB_MUSL_LIBC
          ROCKSDB | libstdc++.so.6: version `GLIBCXX_3.4.21' not found | needs GLIBCXX_3.4.21
          LEVELDB | mach-o file, but is an incompatible architecture (have 'x86_64', need 'arm64') | another architecture
          LEVELDB | Can't load AMD 64-bit .dll on a ARM 64-bit platform | another architecture
          ROCKSDB | x.so: wrong ELF class: ELFCLASS32 | another architecture
          """)
  void theLoadersMessageNamesTheCause(IndexType type, String message, String cause) {
    assertThat(LoadFailure.cause(type, message, PLAIN).orElseThrow())
        .contains(cause)
        .doesNotContain("noexec");
  }

  @Test
  void noexecIsBlamedOnlyWithEvidence() {
    assertThat(LoadFailure.cause(IndexType.ROCKSDB, "Operation not permitted", PLAIN)).isEmpty();
    assertThat(
            LoadFailure.cause(IndexType.ROCKSDB, "Operation not permitted", NOEXEC).orElseThrow())
        .contains("is on a noexec mount", "-Dlevee.native.dir");
    assertThat(
            LoadFailure.cause(IndexType.LEVELDB, "failed to map segment from shared object", PLAIN)
                .orElseThrow())
        .contains("noexec");
  }
}
