package io.levee.leveldb.engine.index.jni;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.leveldb.engine.index.jni.AsciiAlias.ShortNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class AsciiAliasTest {

  private static final String OUTSIDE_BMP = "data-" + Character.toString(0x20BB7);

  @TempDir Path directory;

  @Test
  @EnabledOnOs({OS.LINUX, OS.MAC})
  void aLinkAliasLeavesNothingBehind() throws IOException {
    AsciiAlias alias = AsciiAlias.symbolicLink(directory);
    assertThat(Files.isSameFile(alias.path(), directory)).isTrue();
    alias.close();

    assertThat(alias.path().getParent()).doesNotExist();
    assertThat(directory).exists();
  }

  @Test
  void anAliasIsNeededOnlyWhereModifiedUtf8Differs() {
    assertThat(AsciiAlias.isNeeded("data", "ISO-8859-1")).isFalse();
    assertThat(AsciiAlias.isNeeded("data-ä", "UTF-8")).isFalse();
    assertThat(AsciiAlias.isNeeded("data-ä", "ISO-8859-1")).isTrue();
    assertThat(AsciiAlias.isNeeded(OUTSIDE_BMP, "UTF-8")).isTrue();
  }

  @Test
  @EnabledOnOs({OS.LINUX, OS.MAC})
  void aShortNameIsTheWordOfAListingThatNamesTheSameDirectory() throws IOException {
    Path wanted = Files.createDirectory(directory.resolve("long name"));
    Files.createDirectory(directory.resolve("LONGNA~1"));
    Path alias = Files.createSymbolicLink(directory.resolve("LONGNA~2"), wanted);
    String other = " Verzeichnis von C:\\A~1\r\n01.02.2026  <DIR>  LONGNA~1  long name 2\r\n";

    assertThat(ShortNames.find(wanted, other)).isEmpty();
    assertThat(ShortNames.find(wanted, other + "01.02.2026  <DIR>  LONGNA~2  long name\r\n"))
        .contains(alias);
  }
}
