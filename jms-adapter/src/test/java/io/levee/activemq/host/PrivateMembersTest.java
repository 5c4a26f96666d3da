package io.levee.activemq.host;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.activemq.Logged;
import io.levee.activemq.StoreQuota;
import jakarta.jms.JMSException;
import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.Logger;

/** The check at the adapter's start, on an ActiveMQ in which private members have other names. */
final class PrivateMembersTest {

  /** Loads ActiveMQ and the adapter again, and renames members in ActiveMQ's class files. */
  private static final class OtherActiveMq extends ClassLoader {
    private final List<String> renamed;
    private String version = "7.0.0";

    OtherActiveMq(String... renamed) {
      super(PrivateMembersTest.class.getClassLoader());
      this.renamed = List.of(renamed);
    }

    @Override
    public InputStream getResourceAsStream(String name) {
      return name.equals("org/apache/activemq/version.txt")
          ? new ByteArrayInputStream(version.getBytes(ISO_8859_1))
          : super.getResourceAsStream(name);
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve)
        throws ClassNotFoundException {
      if (!name.startsWith("org.apache.activemq.") && !name.startsWith("io.levee.activemq.")) {
        return super.loadClass(name, resolve);
      }
      Class<?> loaded = findLoadedClass(name);
      return loaded == null ? findClass(name) : loaded;
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
      try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
        if (in == null) {
          throw new ClassNotFoundException(name);
        }
        String file = new String(in.readAllBytes(), ISO_8859_1);
        if (name.startsWith("org.apache.activemq.")) {
          for (String member : renamed) {
            file = file.replace(member, member.toUpperCase(Locale.ROOT));
          }
        }
        return defineClass(name, file.getBytes(ISO_8859_1), 0, file.length());
      } catch (IOException e) {
        throw new ClassNotFoundException(name, e);
      }
    }
  }

  @TempDir private Path directory;

  private static Class<?> adapterOn(String version) throws ClassNotFoundException {
    OtherActiveMq loader = new OtherActiveMq();
    loader.version = version;
    return loader.loadClass(LeveePersistenceAdapter.class.getName());
  }

  @ParameterizedTest
  @ValueSource(strings = {"5.18.7", "5.9.0.vendor-1", "6.0.1"})
  void anOldVersionIsRefusedByName(String version) {
    assertThatThrownBy(() -> adapterOn(version).getConstructor().newInstance())
        .cause()
        .hasMessageContainingAll("ActiveMQ " + version, "Install ActiveMQ Classic 5.19");
  }

  @ParameterizedTest
  @CsvSource({"6.1.7, 0", "6.4.1, 0", "6.3.99, 1", "7.0.0, 1"})
  void onlyANewerVersionGetsAWarning(String version, int warnings) throws Exception {
    Class<?> type = adapterOn(version);
    Logged logged = Logged.fromNowOn();

    type.getConstructor().newInstance();
    type.getConstructor().newInstance();

    assertThat(logged.lines())
        .filteredOn(line -> line.contains("not tested with ActiveMQ " + version))
        .hasSize(warnings);
  }

  @Test
  void theStartNamesTheVersionAndEveryMissingMemberAndWritesNothing() throws Exception {
    Class<?> type =
        new OtherActiveMq("pagedInMessagesLock", "doPendingCursorAdditions", "messageContext")
            .loadClass(LeveePersistenceAdapter.class.getName());
    Object adapter = type.getConstructor().newInstance();
    type.getMethod("setDirectory", File.class).invoke(adapter, directory.toFile());

    assertThatThrownBy(() -> type.getMethod("start").invoke(adapter))
        .cause()
        .isInstanceOf(IOException.class)
        .hasMessageStartingWith("ActiveMQ 7.0.0 is not supported")
        .hasMessageContainingAll(
            "Queue.pagedInMessagesLock",
            "Queue.doPendingCursorAdditions()",
            "Queue$CursorAddSync.messageContext",
            "Install a tested ActiveMQ Classic (5.19.7, 6.1.8")
        .hasMessageNotContaining("dispatchLock");
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void theStartWithQuotasNamesEveryMissingCaller() throws Exception {
    ClassLoader loader = new OtherActiveMq("iterate", "moveMessageTo", "scheduledJob");
    Class<?> quotaType = loader.loadClass(StoreQuota.class.getName());
    Object quota = quotaType.getConstructor().newInstance();
    quotaType.getMethod("setQueue", String.class).invoke(quota, ">");
    quotaType.getMethod("setLimit", String.class).invoke(quota, "1gb");
    Class<?> type = loader.loadClass(LeveePersistenceAdapter.class.getName());
    Object adapter = type.getConstructor().newInstance();
    type.getMethod("setDirectory", File.class).invoke(adapter, directory.toFile());
    type.getMethod("setStoreQuotas", List.class).invoke(adapter, List.of(quota));

    assertThatThrownBy(() -> type.getMethod("start").invoke(adapter))
        .cause()
        .isInstanceOf(IOException.class)
        .hasMessageContainingAll(
            "ActiveMQ 7.0.0 is not supported",
            "Queue.iterate()",
            "Topic.iterate()",
            "Queue.moveMessageTo()",
            "SchedulerBroker.scheduledJob()");
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void theOldestSupportedActiveMqHasEveryMember() throws Exception {
    List<URL> classPath = new ArrayList<>();
    for (Class<?> type : List.of(PrivateMembers.class, Logger.class, JMSException.class)) {
      classPath.add(type.getProtectionDomain().getCodeSource().getLocation());
    }
    Path oldest = Path.of(System.getProperty("basedir", ""), "target", "oldest-activemq");
    try (Stream<Path> jars = Files.list(oldest)) {
      for (Path jar : jars.toList()) {
        classPath.add(jar.toUri().toURL());
      }
    }

    try (URLClassLoader loader =
        new URLClassLoader(classPath.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      for (Class<?> type : List.of(PrivateMembers.class, QuotaCallers.class)) {
        Method check = loader.loadClass(type.getName()).getMethod("requireAll");
        assertThatCode(() -> check.invoke(null)).doesNotThrowAnyException();
      }
    }
  }
}
