package io.levee.shell;

import io.levee.store.StoreException;
import io.levee.store.StoreException.Category;
import java.io.PrintWriter;
import java.io.Reader;
import java.util.List;
import org.antlr.v4.runtime.Token;

/** Runs statements one after the other, and answers each in a line. */
final class Script {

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
   * Whether no statement was refused. Without {@code keepGoing} the first one that is, is the last.
   */
  boolean run(Reader script, boolean keepGoing) {
    StatementSource statements = new StatementSource(script);
    boolean more = true;
    while (more && (sound || keepGoing)) {
      more = attempt(() -> runNext(statements));
    }
    attempt(
        () -> {
          session.close();
          return false;
        });
    return sound;
  }

  private interface Step {
    boolean isFollowed();
  }

  /** Does a step, and answers whether another one follows. An error is told, and counts. */
  private boolean attempt(Step step) {
    try {
      return step.isFollowed();
    } catch (RuntimeException e) {
      if (!ErrorText.isForPeople(e)) {
        throw e;
      }
      int at = e instanceof ShellException refused && refused.line() > 0 ? refused.line() : line;
      tell(at, ErrorText.of(e));
      return !(e instanceof StoreException refused) || refused.category() != Category.FATAL;
    }
  }

  private void tell(int at, String error) {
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
    answers.println(session.run(statement));
    if (answers.checkError()) {
      tell(line, "Cannot write to the output. The script was stopped.");
      return false;
    }
    return true;
  }
}
