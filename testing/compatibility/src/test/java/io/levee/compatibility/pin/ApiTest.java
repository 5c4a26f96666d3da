package io.levee.compatibility.pin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.compatibility.Resources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles the calls that the baseline's manual names outside its runnable examples. */
class ApiTest {
  @TempDir Path directory;

  @Test
  void everyDocumentedCallCompiles() throws IOException {
    Path source = Resources.path("manual/" + Resources.BASELINE + "/Api.java");
    Breaks.listed().assertExactly("Api.java", linesWithErrors(source));
  }

  @Test
  void eachBrokenLineIsReported() throws IOException {
    Path source =
        Files.writeString(
            directory.resolve("Api.java"),
            """
            import io.levee.store.*;
            class Api {
              abstract class Extended implements RemovedType {}
              void calls(MessageStore store) {
                store.flush();
                store.removedMethod();
              }
            }
            """);
    assertThat(linesWithErrors(source))
        .containsExactly(
            "abstract class Extended implements RemovedType {}", "store.removedMethod();");
  }

  private List<String> linesWithErrors(Path source) throws IOException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    DiagnosticCollector<JavaFileObject> found = new DiagnosticCollector<>();
    List<String> options =
        List.of("-proc:none", "--should-stop=ifError=FLOW", "-d", directory.toString());
    try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, UTF_8)) {
      compiler.getTask(null, files, found, options, null, files.getJavaFileObjects(source)).call();
    }
    List<String> lines = Files.readAllLines(source);
    return found.getDiagnostics().stream()
        .filter(each -> each.getKind() == Diagnostic.Kind.ERROR)
        .map(error -> lines.get((int) error.getLineNumber() - 1).strip())
        .toList();
  }
}
