package io.levee.compatibility.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.compatibility.Archives;
import io.levee.compatibility.Resources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class ApiTest {
  private static Path current;

  @TempDir Path directory;

  @BeforeAll
  static void writeTheStubsOfThisBuild(@TempDir Path shared) throws Exception {
    current = shared.resolve("current.jar");
    ApiStubs.write(ApiStubs.classPath(), current);
  }

  static List<Path> baselines() throws IOException {
    return Resources.list("api");
  }

  @Test
  void everyApiPackageIsInABaseline() throws IOException {
    List<String> classes = new ArrayList<>();
    for (Path baseline : baselines()) {
      classes.addAll(Archives.read(baseline).keySet());
    }
    assertThat(classes)
        .map(name -> name.substring(0, name.lastIndexOf('/')).replace('/', '.'))
        .hasSameElementsAs(ApiStubs.API_PACKAGES);
  }

  @ParameterizedTest
  @MethodSource("baselines")
  void theApiIsCompatible(Path baseline) throws Exception {
    assertThat(ApiComparison.breaks(baseline, current))
        .as("Keep the old signatures, and give new interface methods a default")
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          class A { public class B {} } | class A { class B {} } | CLASS_REMOVED
          class A {} | final class A {} | CLASS_NOW_FINAL
          class A { protected void m() {} } | class A {} | METHOD_REMOVED
          class A extends B {} class B { public void m() {} } | class A {} | METHOD_REMOVED
          class A implements Cloneable {} | class A {} | INTERFACE_REMOVED
          record A(int x) {} | record A(int x, int y) {} | CONSTRUCTOR_REMOVED
          enum A { X, Y } | enum A { X } | FIELD_REMOVED
          interface A {} | interface A { void m(); } | METHOD_ADDED_TO_INTERFACE
          interface A {} | interface A extends Runnable {} | ABSTRACT_METHOD_INHERITED
          interface A { default void m() {} } | interface A { void m(); } | METHOD_NOW_ABSTRACT
          interface A { int m(); } | interface A { long m(); } | METHOD_RETURN_TYPE_CHANGED
          interface A { Class<Long> m(); } | interface A { Class<Byte> m(); } | GENERICS_CHANGED
          interface A { void m(); } | interface A { void m() throws Exception; } | NOW_THROWS
          """)
  @Tag("slow")
  void aBreakIsReported(String before, String after, String change) throws Exception {
    assertThat(ApiComparison.breaks(stubs(before), stubs(after)))
        .anyMatch(line -> line.contains(change));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          class A { void hidden() {} } | class A { public void m() {} }
          class A {} | class A { public interface B { void m(); } }
          class A extends B {} class B { public void m() {} } | class A { public void m() {} }
          record A() {} | record A(int x) { public A() { this(0); } }
          enum A { X } | enum A { X, Y }
          interface A {} | interface A { default void m() {} static void s() {} }
          interface A { void m(); } | interface A { default void m() {} }
          """)
  @Tag("slow")
  void additionsAndHiddenChangesPass(String before, String after) throws Exception {
    assertThat(ApiComparison.breaks(stubs(before), stubs(after))).isEmpty();
  }

  private Path stubs(String declaration) throws Exception {
    Path classes = Files.createTempDirectory(directory, "classes");
    Path source =
        Files.writeString(
            classes.resolve("A.java"), "package io.levee.store; public " + declaration);
    String[] arguments = {"-cp", classes.toString(), "-d", classes.toString(), source.toString()};
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments)).isZero();
    Path jar = classes.resolve("stubs.jar");
    ApiStubs.write(List.of(classes), jar);
    return jar;
  }
}
