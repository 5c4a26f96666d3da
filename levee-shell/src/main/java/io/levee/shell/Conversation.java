package io.levee.shell;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.levee.shell.grammar.ShellLexer;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Category;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.List;
import org.antlr.v4.runtime.Token;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.UserInterruptException;
import org.jline.terminal.Terminal;
import org.jline.utils.AttributedString;
import org.jline.utils.AttributedStyle;

/** An interactive session: reads statements from a terminal and prints their results. */
final class Conversation {

  private static final AttributedStyle RED =
      AttributedStyle.DEFAULT.foreground(AttributedStyle.RED);

  private final Session session;
  private final Terminal terminal;
  private final LineReader lines;

  Conversation(Session session, Terminal terminal, Path history) {
    this.session = session;
    this.terminal = terminal;
    this.lines =
        LineReaderBuilder.builder()
            .terminal(terminal)
            .parser(new TypedLine.Parser())
            .completer(new Completion(session))
            .option(LineReader.Option.CASE_INSENSITIVE, true)
            .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
            .variable(LineReader.HISTORY_FILE, history)
            .variable(LineReader.SECONDARY_PROMPT_PATTERN, "  ...> ")
            .build();
  }

  void run() {
    terminal
        .writer()
        .println(
            "End each statement with a semicolon. HELP; lists them, Tab completes, Ctrl-D exits.");
    boolean more = true;
    while (more) {
      try {
        more = handleLine(lines.readLine(prompt()));
      } catch (UserInterruptException e) {
        // Discards the current input only.
      } catch (EndOfFileException e) {
        more = false;
      }
    }
    try {
      session.close();
    } catch (ShellException | StoreException e) {
      printError(e);
    }
  }

  private String prompt() {
    String location = session.location().isEmpty() ? "levee" : session.location();
    return location + (session.isInTransaction() ? "*> " : "> ");
  }

  /** Runs the typed statements up to the first error. Returns false if the store is unusable. */
  private boolean handleLine(String typed) {
    try {
      StatementSource statements = new StatementSource(new StringReader(typed));
      for (List<Token> next = statements.next(); !next.isEmpty(); next = statements.next()) {
        if (dropsData(next) && !confirmed()) {
          terminal.writer().println("Cancelled. The rest of the line was not run.");
          break;
        }
        ObjectNode answer = session.run(next, terminal.writer()::println);
        if (answer.has(Help.FIELD)) {
          answer.get(Help.FIELD).forEach(line -> terminal.writer().println(line.asText()));
        } else {
          terminal.writer().println(answer);
        }
      }
    } catch (RuntimeException e) {
      if (!ErrorText.isForPeople(e)) {
        throw e;
      }
      session.failTransaction();
      printError(e);
      return !(e instanceof StoreException refused) || refused.category() != Category.FATAL;
    } finally {
      terminal.flush();
    }
    return true;
  }

  private static boolean dropsData(List<Token> statement) {
    return statement.size() > 3
        && statement.get(0).getType() == ShellLexer.DROP
        && (statement.get(1).getType() == ShellLexer.COLLECTION
            || (statement.get(1).getType() == ShellLexer.TOPIC
                && !(statement.get(2).getType() == ShellLexer.CONSUMER && statement.size() > 4)));
  }

  /** A reader of its own, because the statements' reader waits for a semicolon. */
  private boolean confirmed() {
    return LineReaderBuilder.builder()
        .terminal(terminal)
        .build()
        .readLine("DROP removes all that it holds, for good. Type yes to continue: ")
        .strip()
        .equalsIgnoreCase("yes");
  }

  private void printError(RuntimeException e) {
    new AttributedString(ErrorText.of(e), RED).println(terminal);
    terminal.flush();
  }
}
