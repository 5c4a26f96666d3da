package io.levee.shell;

import io.levee.shell.Catalogue.Kind;
import io.levee.shell.grammar.ShellLexer;
import io.levee.store.topic.TopicInfo;
import java.util.List;
import java.util.stream.Stream;
import org.antlr.v4.runtime.Token;
import org.antlr.v4.runtime.misc.IntervalSet;
import org.jline.reader.Candidate;
import org.jline.reader.Completer;
import org.jline.reader.LineReader;
import org.jline.reader.ParsedLine;

/** Completes keywords from the grammar, and the names of existing objects. */
final class Completion implements Completer {

  private final Session session;

  Completion(Session session) {
    this.session = session;
  }

  @Override
  public void complete(LineReader reader, ParsedLine line, List<Candidate> candidates) {
    offers(((TypedLine) line).before()).map(Candidate::new).forEach(candidates::add);
  }

  /** Returns the candidates for the token after {@code before}. */
  Stream<String> offers(List<Token> before) {
    List<Token> statement = StatementSource.isComplete(before) ? List.of() : before;
    IntervalSet next = NextWords.after(statement);
    int last = statement.isEmpty() ? Token.EOF : statement.getLast().getType();
    return Stream.concat(
        next.toList().stream().flatMap(Completion::word),
        next.contains(ShellLexer.NAME) ? names(last) : Stream.of());
  }

  private static Stream<String> word(int type) {
    String literal = ShellLexer.VOCABULARY.getLiteralName(type);
    return literal != null && Character.isLetter(literal.charAt(1))
        ? Stream.of(literal.substring(1, literal.length() - 1))
        : Stream.of();
  }

  private Stream<String> names(int lastType) {
    return switch (lastType) {
      case ShellLexer.NAMESPACE -> session.shell().catalogue().names(Kind.NAMESPACE, "").stream();
      case ShellLexer.DATABASE -> databases();
      case ShellLexer.CONSUMER, ShellLexer.GROUP -> consumers();
      default -> tables();
    };
  }

  private Stream<String> databases() {
    String namespace = session.location().replaceFirst("/.*", "") + "/";
    return session.shell().catalogue().names(Kind.DATABASE, namespace).stream()
        .map(name -> name.substring(namespace.length()));
  }

  private Stream<String> tables() {
    return session.isInDatabase()
        ? session.shell().databases().tables(session.inDatabase("")).stream()
            .map(session::shortName)
        : Stream.of();
  }

  private Stream<String> consumers() {
    return session.shell().store().topics().list().stream()
        .flatMap(Completion::consumers)
        .distinct()
        .map(name -> "'" + name + "'");
  }

  private static Stream<String> consumers(TopicInfo topic) {
    return Stream.concat(
        topic.readers().stream().map(reader -> reader.name()),
        topic.groups().stream().map(group -> group.name()));
  }
}
