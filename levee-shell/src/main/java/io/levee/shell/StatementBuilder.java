package io.levee.shell;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.levee.shell.Statement.Declaration;
import io.levee.shell.Statement.ForAnyone;
import io.levee.shell.grammar.ShellBaseVisitor;
import io.levee.shell.grammar.ShellParser;
import io.levee.shell.grammar.ShellParser.ChangeContext;
import io.levee.shell.grammar.ShellParser.DelayContext;
import io.levee.shell.grammar.ShellParser.IdentityContext;
import io.levee.shell.grammar.ShellParser.NumberContext;
import io.levee.shell.grammar.ShellParser.TableContext;
import io.levee.shell.grammar.ShellParser.TupleContext;
import io.levee.shell.grammar.ShellParser.ValueContext;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.antlr.v4.runtime.ParserRuleContext;

/** Builds a statement from its parse tree. */
final class StatementBuilder extends ShellBaseVisitor<Statement> {

  private static final int DEFAULT_LIMIT = 100;
  private static final int MOST = 100_000;
  private static final int MOST_WORKERS = 64;

  @Override
  public Statement visitStatement(ShellParser.StatementContext statement) {
    return statement.command().accept(this);
  }

  @Override
  public Statement visitBegin(ShellParser.BeginContext command) {
    return Session::begin;
  }

  @Override
  public Statement visitCommit(ShellParser.CommitContext command) {
    return Session::commit;
  }

  @Override
  public Statement visitCancel(ShellParser.CancelContext command) {
    return Session::cancel;
  }

  @Override
  public Statement visitUseNamespace(ShellParser.UseNamespaceContext command) {
    ForAnyone use = session -> session.useNamespace(command.name().getText());
    return use;
  }

  @Override
  public Statement visitUseDatabase(ShellParser.UseDatabaseContext command) {
    ForAnyone use = session -> session.useDatabase(command.name().getText());
    return use;
  }

  private static Statement declaration(Declaration declaration) {
    return declaration;
  }

  private static boolean isThere(ParserRuleContext optional) {
    return optional != null;
  }

  @Override
  public Statement visitDefineNamespace(ShellParser.DefineNamespaceContext command) {
    String name = command.name().getText();
    boolean ifAbsent = isThere(command.ifAbsent());
    return declaration(s -> s.shell().databases().defineNamespace(name, ifAbsent));
  }

  @Override
  public Statement visitDropNamespace(ShellParser.DropNamespaceContext command) {
    String name = command.name().getText();
    boolean ifPresent = !command.ifPresent().isEmpty();
    return declaration(s -> s.shell().databases().dropNamespace(name, ifPresent));
  }

  @Override
  public Statement visitDefineDatabase(ShellParser.DefineDatabaseContext command) {
    String name = command.name().getText();
    boolean ifAbsent = isThere(command.ifAbsent());
    return declaration(s -> s.shell().databases().defineDatabase(s.inNamespace(name), ifAbsent));
  }

  @Override
  public Statement visitDropDatabase(ShellParser.DropDatabaseContext command) {
    String name = command.name().getText();
    boolean ifPresent = !command.ifPresent().isEmpty();
    return declaration(s -> s.shell().databases().dropDatabase(s.inNamespace(name), ifPresent));
  }

  @Override
  public Statement visitDefineCollection(ShellParser.DefineCollectionContext command) {
    TableName name = Words.table(command.table());
    boolean ifAbsent = isThere(command.ifAbsent());
    return declaration(s -> new Definitions(s).collection(name, ifAbsent));
  }

  @Override
  public Statement visitDropCollection(ShellParser.DropCollectionContext command) {
    TableName name = Words.table(command.table());
    boolean ifPresent = !command.ifPresent().isEmpty();
    return declaration(s -> new Definitions(s).dropCollection(name, ifPresent));
  }

  @Override
  public Statement visitDefineTopic(ShellParser.DefineTopicContext command) {
    TableName name = Words.table(command.table());
    boolean ifAbsent = isThere(command.ifAbsent());
    TopicClauses clauses = TopicClauses.of(command.topicOption());
    return declaration(
        s -> new Definitions(s).topic(name, ifAbsent, clauses.options(), clauses.rules()));
  }

  @Override
  public Statement visitAlterTopic(ShellParser.AlterTopicContext command) {
    TableName name = Words.table(command.table());
    TopicClauses clauses = TopicClauses.of(command.topicOption());
    return declaration(
        s -> new Definitions(s).alterTopic(name, clauses.options(), clauses.rules()));
  }

  @Override
  public Statement visitDropTopic(ShellParser.DropTopicContext command) {
    TableName name = Words.table(command.table());
    boolean ifPresent = !command.ifPresent().isEmpty();
    return declaration(s -> new Definitions(s).dropTopic(name, ifPresent));
  }

  @Override
  public Statement visitDefineGroup(ShellParser.DefineGroupContext command) {
    TableName topic = Words.table(command.table());
    String name = Words.text(command.consumer());
    boolean ifAbsent = isThere(command.ifAbsent());
    GroupClauses clauses = GroupClauses.of(command.groupOption());
    return declaration(s -> new Definitions(s).group(topic, name, ifAbsent, clauses.options(s)));
  }

  @Override
  public Statement visitAlterGroup(ShellParser.AlterGroupContext command) {
    TableName topic = Words.table(command.table());
    String name = Words.text(command.consumer());
    GroupClauses clauses = GroupClauses.of(command.groupOption());
    return declaration(s -> new Definitions(s).alterGroup(topic, name, clauses.options(s)));
  }

  @Override
  public Statement visitStartGroup(ShellParser.StartGroupContext command) {
    TableName topic = Words.table(command.table());
    String name = Words.text(command.consumer());
    long position = Words.whole(command.number(), "START AT", 0, Long.MAX_VALUE);
    return declaration(s -> new Definitions(s).startGroup(topic, name, position));
  }

  @Override
  public Statement visitDropGroup(ShellParser.DropGroupContext command) {
    TableName topic = Words.table(command.table());
    String name = Words.text(command.consumer());
    boolean ifPresent = !command.ifPresent().isEmpty();
    return declaration(s -> new Definitions(s).dropGroup(topic, name, ifPresent));
  }

  @Override
  public Statement visitDropReader(ShellParser.DropReaderContext command) {
    TableName topic = Words.table(command.table());
    String name = Words.text(command.consumer());
    boolean ifPresent = !command.ifPresent().isEmpty();
    return declaration(s -> new Definitions(s).dropReader(topic, name, ifPresent));
  }

  @Override
  public Statement visitDefineTopicConsumer(ShellParser.DefineTopicConsumerContext command) {
    Map<String, String> fields = new LinkedHashMap<>();
    command.mapping().forEach(each -> fields.put(Words.text(each.from), Words.text(each.to)));
    boolean ifAbsent = isThere(command.ifAbsent());
    boolean quarantine =
        command.onFailure != null && command.onFailure.getType() == ShellParser.QUARANTINE;
    int parallelism =
        command.number() == null
            ? 1
            : (int) Words.whole(command.number(), "PARALLELISM", 1, MOST_WORKERS);
    return declaration(s ->
        new Definitions(s)
            .consumer(
                new DeclaredConsumer(
                    s.inDatabase(command.name().getText()),
                    s.nameOf(Words.table(command.source)),
                    Words.text(command.consumer()),
                    s.nameOf(Words.table(command.target)),
                    Words.text(command.field()),
                    fields,
                    quarantine,
                    parallelism,
                    ""),
                ifAbsent));
  }

  @Override
  public Statement visitDropTopicConsumer(ShellParser.DropTopicConsumerContext command) {
    String name = command.name().getText();
    boolean ifPresent = !command.ifPresent().isEmpty();
    return declaration(s -> new Definitions(s).dropConsumer(name, ifPresent));
  }

  private static JsonNode json(ValueContext value) {
    return Literals.json(value);
  }

  private static Optional<String> text(IdentityContext identity) {
    return Optional.ofNullable(identity).map(Words::text);
  }

  @Override
  public Statement visitCreate(ShellParser.CreateContext command) {
    Row row = new Row(text(command.identity()).orElse(""), json(command.value()));
    return insert(command.table(), List.of(row), command.delay());
  }

  @Override
  public Statement visitInsertObjects(ShellParser.InsertObjectsContext command) {
    List<Row> rows = command.value().stream().map(value -> Row.of(json(value))).toList();
    return insert(command.table(), rows, command.delay());
  }

  @Override
  public Statement visitInsertTuples(ShellParser.InsertTuplesContext command) {
    List<String> fields = command.field().stream().map(Words::text).toList();
    List<Row> rows = command.tuple().stream().map(tuple -> row(fields, tuple)).toList();
    return insert(command.table(), rows, command.delay());
  }

  private static Statement insert(TableContext table, List<Row> rows, DelayContext delay) {
    return delay == null
        ? new Insert(Words.table(table), rows)
        : new Delay(Words.table(table), rows, millis(delay));
  }

  private static long millis(DelayContext delay) {
    return Words.millis(delay.duration(), "DELAY", 0);
  }

  private static Row row(List<String> fields, TupleContext tuple) {
    if (tuple.value().size() != fields.size()) {
      throw Refusal.WRONG_OPTION.because(
          "The row %s has %d values for %d fields."
              .formatted(
                  ErrorText.abbreviated(tuple.getText()), tuple.value().size(), fields.size()));
    }
    ObjectNode object = Json.object();
    for (int i = 0; i < fields.size(); i++) {
      object.set(fields.get(i), json(tuple.value(i)));
    }
    return Row.of(object);
  }

  @Override
  public Statement visitUpdate(ShellParser.UpdateContext command) {
    return rewrite(command.record(), command.change(), true);
  }

  @Override
  public Statement visitUpsert(ShellParser.UpsertContext command) {
    return rewrite(command.record(), command.change(), false);
  }

  private static Statement rewrite(
      ShellParser.RecordContext record, ChangeContext change, boolean mustExist) {
    return new Rewrite(
        Words.table(record.table()), Words.text(record.identity()), change(change), mustExist);
  }

  private static UnaryOperator<JsonNode> change(ChangeContext change) {
    if (change instanceof ShellParser.ReplaceContext replace) {
      JsonNode value = json(replace.value());
      return before -> value;
    }
    Map<String, JsonNode> fields = new LinkedHashMap<>();
    ((ShellParser.SetContext) change)
        .assignment()
        .forEach(each -> fields.put(Words.text(each.field()), json(each.value())));
    return before -> withFields(before, fields);
  }

  private static JsonNode withFields(JsonNode before, Map<String, JsonNode> fields) {
    if (!(before instanceof ObjectNode object)) {
      throw Refusal.WRONG_OPTION.because(
          "SET requires a record that is a JSON object. Use = instead of SET to replace the value.");
    }
    return object.setAll(fields);
  }

  @Override
  public Statement visitDelete(ShellParser.DeleteContext command) {
    return new Delete(
        Words.table(command.record().table()), Words.text(command.record().identity()));
  }

  @Override
  public Statement visitSelect(ShellParser.SelectContext command) {
    return new Select(
        Words.table(command.table()), text(command.identity()), limit(command.number()));
  }

  private static int limit(NumberContext limit) {
    return limit == null ? DEFAULT_LIMIT : (int) Words.whole(limit, "LIMIT", 1, MOST);
  }

  @Override
  public Statement visitRead(ShellParser.ReadContext command) {
    return new Read(
        Words.table(command.table()),
        Optional.ofNullable(command.consumer()).map(Words::text),
        Optional.ofNullable(command.after)
            .map(after -> Words.whole(after, "AFTER", 0, Long.MAX_VALUE)),
        limit(command.limit));
  }

  private static List<Long> positions(List<NumberContext> positions) {
    return positions.stream().map(position -> Words.positive(position, "AT")).toList();
  }

  @Override
  public Statement visitAcknowledge(ShellParser.AcknowledgeContext command) {
    return new Settle.Acknowledge(
        Words.table(command.table()), Words.text(command.consumer()), positions(command.number()));
  }

  @Override
  public Statement visitRetry(ShellParser.RetryContext command) {
    return new Settle.Retry(
        Words.table(command.table()),
        Words.text(command.consumer()),
        positions(command.number()),
        command.delay() == null ? 0 : millis(command.delay()));
  }

  @Override
  public Statement visitInfoForTopic(ShellParser.InfoForTopicContext command) {
    TableName topic = Words.table(command.table());
    return session -> InfoResults.topic(session, topic);
  }

  @Override
  public Statement visitInfoForDatabase(ShellParser.InfoForDatabaseContext command) {
    return InfoResults::database;
  }

  @Override
  public Statement visitHelp(ShellParser.HelpContext command) {
    return new Help(command.name() == null ? "" : command.name().getText());
  }
}
