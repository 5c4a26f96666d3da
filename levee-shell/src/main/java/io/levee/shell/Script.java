package io.levee.shell;

import io.levee.shell.grammar.ShellLexer;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Category;
import java.io.PrintWriter;
import java.io.Reader;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.antlr.v4.runtime.CommonToken;
import org.antlr.v4.runtime.Token;

/** Runs statements in order, and prints one line for each result. */
final class Script {

  private static final Set<Integer> READS =
      Set.of(ShellLexer.READ, ShellLexer.SELECT, ShellLexer.INFO, ShellLexer.HELP);

  private final Session session;
  private final PrintWriter answers;
  private final PrintWriter errors;
  private int line = 1;
  private boolean sound = true;

  Script(Session session, PrintWriter answers, PrintWriter errors) {
    this.session = session;
    this.answers = answers;
    this.errors = errors;
  }

  /**
   * Returns whether no statement was refused. Without {@code keepGoing}, stops at the first error.
   */
  boolean run(Reader script, boolean keepGoing) {
    StatementSource statements = new StatementSource(script);
    boolean more = true;
    while (more && (sound || keepGoing)) {
      more = attempt(() -> runNext(statements));
    }
    attempt(() -> {
      session.close();
      return false;
    });
    return sound;
  }

  private interface Step {
    boolean isFollowed();
  }

  /** Runs a step, and returns whether another follows. An error is printed and recorded. */
  private boolean attempt(Step step) {
    try {
      return step.isFollowed();
    } catch (RuntimeException e) {
      if (!ErrorText.isForPeople(e)) {
        throw e;
      }
      int at = e instanceof ShellException refused && refused.line() > 0 ? refused.line() : line;
      printError(at, ErrorText.of(e));
      return !(e instanceof StoreException refused) || refused.category() != Category.FATAL;
    }
  }

  private void printError(int at, String error) {
    sound = false;
    errors.println("line " + at + ": " + error);
    errors.flush();
  }

  private boolean runNext(StatementSource statements) {
    List<Token> statement = statements.next();
    if (statement.isEmpty()) {
      return false;
    }
    line = statement.get(0).getLine();
    try {
      answers.println(session.run(terminated(statement, statements.isLineEnded()), this::warn));
    } catch (ShellException e) {
      if (e.refusal() != Refusal.SYNTAX_ERROR || !Quoting.isSuspect(statement)) {
        throw e;
      }
      printError(Math.max(line, e.line()), ErrorText.of(e));
      printError(
          line,
          "A quote in this statement is missing or needs a backslash. Nothing after it was run.");
      return false;
    }
    if (answers.checkError()) {
      printError(line, "Cannot write to the output. The script was stopped.");
      return false;
    }
    return true;
  }

  private void warn(String warning) {
    errors.println("line " + line + ": " + warning);
    errors.flush();
  }

  /**
   * Supplies the semicolon of the last statement, unless it may have been cut off: {@code DROP
   * TOPIC events} could be the start of {@code DROP TOPIC events_2023}.
   */
  private static List<Token> terminated(List<Token> statement, boolean lineEnded) {
    boolean whole = lineEnded || READS.contains(statement.get(0).getType());
    Token last = statement.getLast();
    if (!whole || StatementSource.isComplete(statement) || last.getType() == ShellLexer.UNCLOSED) {
      return statement;
    }
    CommonToken semicolon = new CommonToken(ShellLexer.SEMICOLON, "");
    semicolon.setLine(last.getLine());
    return Stream.concat(statement.stream(), Stream.of(semicolon)).toList();
  }
}
