package io.levee.shell;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Runs the manual's examples about topics unchanged, in order, as one script. */
final class DocumentTest extends ShellCase {

  private static final Pattern EXAMPLE = Pattern.compile("```text\n(.*?)```", Pattern.DOTALL);

  private static List<String> lines(String resource) throws IOException {
    try (InputStream text = DocumentTest.class.getResourceAsStream(resource)) {
      return new String(text.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    }
  }

  @Test
  void theExamplesAnswerAsExpected() throws IOException {
    does("DROP DATABASE orders; DROP NAMESPACE shop;");
    StringWriter transcript = new StringWriter();
    PrintWriter out = new PrintWriter(transcript, true);

    String script = String.join("\n", lines("topics.txt"));
    boolean sound = shell.run(new StringReader(script), true, true, out, out);

    assertThat(transcript.toString().lines().toList())
        .containsExactlyElementsOf(lines("topics-answers.txt"));
    assertThat(sound).as("whether nothing was refused").isFalse();
  }

  @Test
  void theExampleOfTheGuideAnswersAsItSays() throws IOException {
    does("DROP DATABASE orders; DROP NAMESPACE shop;");
    List<String> examples =
        EXAMPLE
            .matcher(Files.readString(Path.of("../docs/embed/shell.md")))
            .results()
            .map(example -> example.group(1))
            .toList();
    StringWriter answers = new StringWriter();
    PrintWriter out = new PrintWriter(answers, true);

    assertThat(shell.run(new StringReader(examples.get(0)), true, false, out, out)).isTrue();
    assertThat(answers.toString()).isEqualTo(examples.get(1));
  }
}
