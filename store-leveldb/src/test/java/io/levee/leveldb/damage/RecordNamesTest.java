package io.levee.leveldb.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.store.NameResolver;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RecordNamesTest {

  @Test
  void aResolverThatCannotBeLoadedIsLeftOut(@TempDir Path jar) throws IOException {
    Path services = Files.createDirectories(jar.resolve("META-INF/services"));
    Files.writeString(services.resolve(NameResolver.class.getName()), "example.Missing\n");

    try (URLClassLoader loader =
        new URLClassLoader(new URL[] {jar.toUri().toURL()}, getClass().getClassLoader())) {
      assertThat(RecordNames.loadResolver(loader)).isSameAs(NameResolver.NONE);
    }
  }
}
