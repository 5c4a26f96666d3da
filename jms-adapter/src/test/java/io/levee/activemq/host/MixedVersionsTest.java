package io.levee.activemq.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.activemq.access.AdapterLog;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.config.MethodInvokingFactoryBean;

final class MixedVersionsTest {

  @TempDir private Path directory;

  private Optional<String> warning(String... names) throws IOException {
    List<URL> jars = new ArrayList<>();
    for (String name : names) {
      Path jar = directory.resolve(name + ".jar");
      new JarOutputStream(Files.newOutputStream(jar), new Manifest()).close();
      jars.add(jar.toUri().toURL());
    }
    try (URLClassLoader loader = new URLClassLoader(jars.toArray(URL[]::new), null)) {
      return MixedVersions.describe(loader);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "levee-dtx-1.9.0, levee-dtx-1.10.0",
    "levee-store-rocksdb-1.1.0, levee-jms-adapter-1.2.0-SNAPSHOT",
    "levee-dtx-1.2.0-SNAPSHOT, levee-dtx-1.2.0",
    "rocksdbjni-9.11.2, rocksdbjni-10.2.1"
  })
  void onlyTheOlderJarIsNamed(String older, String newer) throws IOException {
    assertThat(warning(older, newer).orElseThrow())
        .endsWith(older + ".jar")
        .doesNotContain(newer + ".jar");
  }

  @Test
  void oneVersionAndForeignJarsCauseNoWarning() throws IOException {
    assertThat(
            warning(
                "levee-jms-adapter-1.2.0",
                "levee-jms-adapter-1.2.0-activemq5",
                "levee-orders-0.1.0",
                "ratis-common-3.2.0",
                "ratis-thirdparty-misc-1.0.9"))
        .isEmpty();
  }

  @Test
  void badPropertyNeedsNoClassThatAnOlderJarHides() throws Exception {
    URL[] classes = {BadProperty.class.getProtectionDomain().getCodeSource().getLocation()};
    try (URLClassLoader loader =
        new URLClassLoader(classes, getClass().getClassLoader()) {
          @Override
          public Class<?> loadClass(String name) throws ClassNotFoundException {
            if (name.equals(AdapterLog.class.getName())) {
              throw new ClassNotFoundException(name);
            }
            return name.startsWith("io.levee.activemq.") ? findClass(name) : super.loadClass(name);
          }
        }) {
      // It logs only when Spring calls it.
      MethodInvokingFactoryBean call = new MethodInvokingFactoryBean();
      call.setTargetClass(loader.loadClass(BadProperty.class.getName()));
      call.setTargetMethod("of");
      call.setArguments("no such property");
      call.afterPropertiesSet();

      assertThat((Throwable) call.getObject()).hasMessage("no such property");
    }
  }
}
