package io.levee.shell;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Declaring topics, appending to them and reading from them. */
final class TopicStatementsTest extends ShellCase {

  private static final String TWO =
      "CREATE events = { kind: 'paid' }; CREATE events = { kind: 'shipped' };";
  private static final String NAMED = "CREATE events:'evt-7f3a' = { kind: 'refunded' };";

  @BeforeEach
  void defineEvents() {
    does("DEFINE TOPIC events;");
  }

  @Test
  void aNewTopicIsEmpty() {
    assertThat(says("READ FROM events;")).isEqualTo("{'messages':[]}");
    assertThat(says("INFO FOR DATABASE;"))
        .isEqualTo("{'name':'shop/orders','topics':['events'],'collections':[]}");
  }

  @Test
  void messagesComeInTheirOrderWithoutAGap() {
    does(TWO + NAMED);
    assertThat(reads("READ FROM events;")).isEqualTo("1 2 3");
    reopen();
    assertThat(reads("READ FROM events;")).isEqualTo("1 2 3");
  }

  @Test
  void aDroppedTopicIsGoneWithAllThatItHad() {
    does("DEFINE TOPIC audit DEDUPLICATE 5m ON id; CREATE audit = { id: 1 };");
    does("READ FROM audit FOR CONSUMER 'r'; DEFINE GROUP 'g' ON TOPIC audit ACK DEADLINE 1s;");
    does("DROP TOPIC audit;");

    assertThat(says("READ FROM audit;")).isEqualTo("NotATopic");
    assertThat(says("DROP TOPIC audit;")).isEqualTo("NotATopic");
    assertThat(says("DROP TOPIC audit IF EXISTS;")).isEqualTo("{'dropped':false}");
    does("DEFINE TOPIC audit; CREATE audit = { id: 1 }; CREATE audit = { id: 1 };");
    assertThat(says("INFO FOR TOPIC audit;"))
        .isEqualTo(
            "{'name':'audit','first':1,'last':2,'bytes':16,'consumers':{},'groups':{},'ingested_by':{}}");
  }

  @Test
  void aTopicIsDefinedOnce() {
    assertThat(says("DEFINE TOPIC events;")).isEqualTo("TopicExists");
    assertThat(says("DEFINE TOPIC IF NOT EXISTS events RETAIN 1d;")).isEqualTo("{'defined':false}");
    assertThat(info("events", "retain")).isEmpty();
    assertThat(says("DEFINE COLLECTION events;")).isEqualTo("TopicExists");
  }

  @Test
  void aCollectionIsNoTopic() {
    does("DEFINE COLLECTION plain;");
    assertThat(says("READ FROM plain;")).isEqualTo("NotATopic");
    assertThat(says("DEFINE GROUP 'g' ON TOPIC plain ACK DEADLINE 1s;")).isEqualTo("NotATopic");
    assertThat(says("DEFINE TOPIC plain;")).isEqualTo("CollectionExists");
    assertThat(says("CREATE nothing = 1;")).isEqualTo("UnknownCollection");
  }

  @Test
  void bothWordsAppendAndAnswerWhatTheyAppended() {
    assertThat(says("INSERT INTO events (kind, n) VALUES ('paid', 1), ('shipped', 2.50);"))
        .isEqualTo(
            "{'messages':[{'identity':'id-1','position':1,'value':{'kind':'paid','n':1}},"
                + "{'identity':'id-2','position':2,'value':{'kind':'shipped','n':2.50}}]}");
    assertThat(says("INSERT INTO events { a: [1, 'x', null, true] }, 'text';"))
        .isEqualTo(
            "{'messages':[{'identity':'id-3','position':3,'value':{'a':[1,'x',null,true]}},"
                + "{'identity':'id-4','position':4,'value':'text'}]}");
    assertThat(says("INSERT INTO events (a, b) VALUES (1);")).isEqualTo("WrongOption");
    assertThat(reads("READ FROM events;")).isEqualTo("1 2 3 4");
  }

  @Test
  void aMessageIsNeverChanged() {
    does(TWO + NAMED);
    assertThat(says("DELETE events:'evt-7f3a';")).isEqualTo("TopicIsAppendOnly");
    assertThat(says("UPDATE events:'evt-7f3a' = { kind: 'x' };")).isEqualTo("TopicIsAppendOnly");
    assertThat(says("UPDATE events:'evt-7f3a' SET kind = 'x';")).isEqualTo("TopicIsAppendOnly");
    assertThat(says("UPSERT events:'evt-7f3a' = { kind: 'x' };")).isEqualTo("TopicIsAppendOnly");

    assertThat(says("READ FROM events AFTER 2;"))
        .isEqualTo(
            "{'messages':[{'identity':'evt-7f3a','position':3,'value':{'kind':'refunded'}}]}");
    does("CREATE events = { kind: 'corrected' };");
    assertThat(reads("READ FROM events AFTER 3;")).isEqualTo("4");
  }

  @Test
  void anIdentityIsAppendedOnce() {
    does(NAMED);
    reopen();
    assertThat(says("CREATE events:'evt-7f3a' = { kind: 'again' };")).isEqualTo("IdentityExists");
    assertThat(info("events", "last")).isEqualTo("1");
    does("DEFINE TOPIC others; CREATE others:'evt-7f3a' = { kind: 'other' };");
    assertThat(reads("READ FROM others;")).isEqualTo("1");
  }

  @Test
  void theIdentityOfAMessageThatWentIsFree() {
    does("DEFINE TOPIC short RETAIN MESSAGES 1; CREATE short:'a' = 1; CREATE short = 2;");
    does("CREATE short:'a' = 3;");
    assertThat(reads("READ FROM short AFTER 2;")).isEqualTo("3");
  }

  @Test
  void messagesOfATransactionFollowEachOtherAndACancelledOneSpendsNoPosition() {
    does("BEGIN; CREATE events = 1; CANCEL; BEGIN; CREATE events = 2; CREATE events = 3;");
    assertThat(reads("READ FROM events;")).as("before the commit").isEmpty();
    does("COMMIT; CREATE events = 4;");
    assertThat(says("READ FROM events;"))
        .isEqualTo(
            "{'messages':[{'identity':'id-2','position':1,'value':2},"
                + "{'identity':'id-3','position':2,'value':3},"
                + "{'identity':'id-4','position':3,'value':4}]}");
  }

  @Test
  void ofTwoTransactionsTheFirstToCommitComesFirst() {
    Session other = new Session(shell, true);
    says(other, "USE NAMESPACE shop;");
    says(other, "USE DATABASE orders;");
    does("BEGIN; CREATE events = 'began first'; CREATE events:'same' = 1;");
    says(other, "BEGIN;");
    says(other, "CREATE events:'same' = 2;");
    assertThat(says(other, "COMMIT;")).isEqualTo("{'transaction':'committed'}");

    assertThat(says("COMMIT;")).isEqualTo("IdentityExists");
    does("CREATE events = 'began first';");
    assertThat(says("READ FROM events;"))
        .contains("'position':1,'value':2", "'position':2,'value':'began first'");
  }

  @Test
  void withoutALimitEverythingIsKept() {
    does(TWO);
    pass(Duration.ofDays(36_500));
    does(NAMED);
    assertThat(reads("READ FROM events;")).isEqualTo("1 2 3");
  }

  @Test
  void aReadStartsBehindAPosition() {
    does(TWO + NAMED);
    assertThat(reads("READ FROM events AFTER 1 LIMIT 1;")).isEqualTo("2");
    assertThat(reads("READ FROM events AFTER 1;")).isEqualTo("2 3");
    assertThat(reads("READ FROM events AFTER 3;")).isEmpty();
    assertThat(reads("READ FROM events AFTER 9;")).isEmpty();
    assertThat(says("READ FROM events AFTER -1;")).isEqualTo("WrongOption");
    assertThat(says("READ FROM events AFTER 1.5;")).isEqualTo("WrongOption");
  }

  @Test
  void withoutALimitAHundredAreRead() {
    for (int i = 0; i < 150; i++) {
      does("CREATE events = " + i + ";");
    }
    assertThat(reads("READ FROM events;")).startsWith("1 2 3").endsWith(" 99 100");
    assertThat(reads("READ FROM events AFTER 100 LIMIT 1000;")).endsWith(" 149 150");
    assertThat(says("READ FROM events LIMIT 0;")).isEqualTo("WrongOption");
  }

  @Test
  void aReaderIsToldOnceWhatItMissed() {
    does("DEFINE TOPIC audit RETAIN 7d MAX BYTES 4096;");
    does("CREATE audit = 1; CREATE audit = 2; CREATE audit = 3; CREATE audit = 4;");
    assertThat(reads("READ FROM audit FOR CONSUMER 'r' LIMIT 1;")).isEqualTo("1");
    pass(Duration.ofDays(7));
    does("CREATE audit = 5;");

    assertThat(reads("READ FROM audit AFTER 1;")).isEqualTo("5 lapsed 3");
    assertThat(reads("READ FROM audit FOR CONSUMER 'r';")).isEqualTo("5 lapsed 3");
    assertThat(reads("READ FROM audit FOR CONSUMER 'r';")).isEmpty();
    assertThat(info("audit", "retain")).isEqualTo("7d");
  }

  @Test
  void aTopicKeepsItsBytes() {
    does("DEFINE TOPIC trail RETAIN 30d RETAIN BYTES 10;");
    does("CREATE trail = 'aa'; CREATE trail = 'bb'; CREATE trail = 'cc';");
    assertThat(reads("READ FROM trail AFTER 1;")).isEqualTo("2 3");
    assertThat(info("trail", "first")).isEqualTo("2");
    assertThat(info("trail", "bytes")).isEqualTo("8");
    assertThat(info("trail", "retain_bytes")).isEqualTo("10");

    assertThat(says("INSERT INTO trail 'dddd', 'eeee';")).isEqualTo("TopicRetainExceeded");
    assertThat(says("CREATE trail = 'ddddddddd';")).isEqualTo("TopicMessageTooLarge");
    assertThat(info("trail", "last")).isEqualTo("3");
  }

  @Test
  void aTopicKeepsTheNewestMessageOfEachKey() {
    does("DEFINE TOPIC prices COMPACT ON sku AFTER 1h TOMBSTONES 7d;");
    does("CREATE prices = { sku: 'tea', p: 1 }; CREATE prices = { sku: 1, p: 2 };");
    does("CREATE prices = { p: 3 }; CREATE prices = { sku: 'tea', p: 4 };");
    does("CREATE prices = { sku: 1 };");
    pass(Duration.ofMinutes(59));
    keepHouse();
    assertThat(reads("READ FROM prices;")).isEqualTo("1 2 3 4 5");

    pass(Duration.ofMinutes(1));
    keepHouse();
    assertThat(reads("READ FROM prices;")).isEqualTo("3 4 5");
    assertThat(says("READ FROM prices AFTER 4;"))
        .isEqualTo("{'messages':[{'identity':'id-5','position':5,'key':1,'value':null}]}");
    assertThat(says("INFO FOR TOPIC prices;"))
        .startsWith(
            "{'name':'prices','first':3,'last':5,'bytes':32,"
                + "'compact_on':'sku','after':'1h','tombstones':'7d','messages':3,");
    pass(Duration.ofDays(7));
    keepHouse();
    assertThat(reads("READ FROM prices;")).isEqualTo("3 4");
  }

  @Test
  void aMessageHasALargestSize() {
    does("DEFINE TOPIC small MAX BYTES 5; CREATE small = 'abc';");
    assertThat(says("CREATE small = 'abcd';")).isEqualTo("TopicMessageTooLarge");
    assertThat(info("small", "max_bytes")).isEqualTo("5");
  }

  @Test
  void anEmptyTopicHasNoFirstMessage() {
    assertThat(info("events", "first")).isEmpty();
    assertThat(info("events", "last")).isEqualTo("0");
    does(TWO);
    assertThat(info("events", "first")).isEqualTo("1");
    assertThat(info("events", "last")).isEqualTo("2");
  }

  @Test
  void aRepetitionIsLeftOut() {
    does("DEFINE TOPIC payments DEDUPLICATE 5m ON id; CREATE payments = { id: 'p1', n: 1 };");
    assertThat(says("CREATE payments = { id: 'p1', n: 2 };")).isEqualTo("{'messages':[]}");
    assertThat(reads("INSERT INTO payments (id, n) VALUES ('p1', 3), ('p2', 4), ('p2', 5);"))
        .isEqualTo("2");
    does("CREATE payments = { n: 6 }; CREATE payments = { n: 7 };");
    assertThat(reads("READ FROM payments;")).isEqualTo("1 2 3 4");
    pass(Duration.ofMinutes(5));
    assertThat(reads("CREATE payments = { id: 'p1', n: 8 };")).isEqualTo("5");
    assertThat(info("payments", "deduplicate")).isEqualTo("5m");
    assertThat(info("payments", "deduplicate_on")).isEqualTo("id");
  }

  @Test
  void aRepetitionIsRecognizedByTextOrAWholeNumber() {
    does("DEFINE TOPIC payments DEDUPLICATE 5m ON id;");
    assertThat(says("CREATE payments = { id: 1.5 };")).isEqualTo("DeduplicationKey");
    assertThat(says("CREATE payments = { id: null };")).isEqualTo("DeduplicationKey");
    does("CREATE payments = { id: 1 }; CREATE payments = { id: '1' };");
    assertThat(says("CREATE payments = { id: 1 };")).isEqualTo("{'messages':[]}");
    assertThat(reads("READ FROM payments;")).isEqualTo("1 2");
  }

  @Test
  void declarationsThatMakeNoSenseAreRefused() {
    assertThat(says("DEFINE TOPIC t DEDUPLICATE 5m;")).isEqualTo("WrongOption");
    assertThat(says("DEFINE TOPIC t DEDUPLICATE 0s ON id;")).isEqualTo("WrongOption");
    assertThat(says("DEFINE TOPIC t PUBLIC RATE 60 PER 1m;")).isEqualTo("WrongOption");
    assertThat(says("DEFINE TOPIC t MAX BYTES 9 DEDUPLICATE 5m ON id PUBLIC RATE 6 PER 1m;"))
        .isEqualTo("WrongOption");
    assertThat(says("DEFINE TOPIC t MAX BYTES 9 COMPACT ON id PUBLIC RATE 6 PER 1m;"))
        .isEqualTo("WrongOption");
    assertThat(says("DEFINE TOPIC t RETAIN 1d RETAIN 2d;")).isEqualTo("WrongOption");
    assertThat(says("DEFINE TOPIC t RETAIN 9999999999999999999d;")).isEqualTo("WrongOption");
    assertThat(says("READ FROM t;")).isEqualTo("NotATopic");
  }

  @Test
  void aTopicIsGivenOtherLimits() {
    does("CREATE events = 1; CREATE events = 2; ALTER TOPIC events RETAIN MESSAGES 1;");
    assertThat(reads("READ FROM events AFTER 1;")).isEqualTo("2");
    assertThat(info("events", "retain_messages")).isEqualTo("1");
    assertThat(says("ALTER TOPIC nothing RETAIN 1d;")).isEqualTo("NotATopic");
  }

  @Test
  void aMessageIsAppendedLaterOrTakenBack() {
    does("DEFINE TOPIC t; DEFINE COLLECTION c;");
    assertThat(says("CREATE t:'reminder' = 'pay' DELAY 10m;"))
        .isEqualTo(
            "{'messages':[{'identity':'reminder','due':'2026-03-01T12:10:00Z','value':'pay'}]}");
    does("INSERT INTO t 1, 2 DELAY 5m; INSERT INTO t (a) VALUES (3) DELAY 1h;");
    assertThat(reads("READ FROM t;")).isEmpty();
    assertThat(info("t", "delayed")).isEqualTo("4");

    assertThat(says("DELETE t:'reminder';")).isEqualTo("{'deleted':true}");
    assertThat(says("DELETE t:'reminder';")).isEqualTo("TopicIsAppendOnly");
    pass(Duration.ofMinutes(10));
    assertThat(reads("READ FROM t;")).isEqualTo("1 2");
    assertThat(says("CREATE c = 1 DELAY 1m;")).isEqualTo("NotATopic");
  }

  @Test
  void whatIsAppendedLaterMayBeARepetitionThen() {
    does("DEFINE TOPIC t DEDUPLICATE 5m ON id;");
    does("INSERT INTO t (id) VALUES (1), (1), (2) DELAY 1m; CREATE t = { id: 2 };");
    pass(Duration.ofMinutes(1));
    assertThat(reads("READ FROM t;")).isEqualTo("1 2");
  }

  @Test
  void aDelayedMessageIsPartOfItsTransaction() {
    does("DEFINE TOPIC t; CREATE t:'a' = 1 DELAY 1m;");
    does("BEGIN; DELETE t:'a'; CREATE t:'b' = 2 DELAY 1m; CANCEL;");
    assertThat(info("t", "delayed")).isEqualTo("1");
    does("BEGIN; DELETE t:'a'; CREATE t:'b' = 2 DELAY 1m; COMMIT;");
    pass(Duration.ofMinutes(1));
    assertThat(says("READ FROM t;"))
        .isEqualTo("{'messages':[{'identity':'b','position':1,'value':2}]}");
  }
}
