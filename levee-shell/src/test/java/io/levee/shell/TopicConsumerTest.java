package io.levee.shell;

import static io.levee.testkit.contract.StoreContractCase.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.store.ItemRequest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Declared consumers write the messages of a topic into a collection. */
final class TopicConsumerTest extends ShellCase {

  private static final String CONSUMER =
      "DEFINE TOPIC CONSUMER rows_in FROM sales GROUP 'rows' INTO rows IDENTITY id";

  @BeforeEach
  void define() {
    does("DEFINE TOPIC sales; DEFINE TOPIC sales_dead; DEFINE COLLECTION rows;");
    does(
        "DEFINE GROUP 'rows' ON TOPIC sales ACK DEADLINE 30s IN FLIGHT 10 DELIVERIES 2 DEAD LETTER"
            + " TO sales_dead;");
  }

  private int rows() {
    return store.collections().browse("shop/orders/rows", ItemRequest.first(10_000)).items().size();
  }

  @Test
  void eachMessageBecomesOneRecord() {
    for (int i = 0; i < 50; i++) {
      does("CREATE sales = { id: %d, amount: %d, note: 'x' };".formatted(i, i * 10));
    }
    does(CONSUMER + " MAP amount AS total PARALLELISM 3;");
    assertThat(says("INFO FOR TOPIC sales;"))
        .contains("'ingested_by':{'rows_in':{'group':'rows','table':'rows','running':true}}");
    eventually().untilAsserted(() -> assertThat(rows()).isEqualTo(50));
    assertThat(says("SELECT * FROM rows:7;"))
        .isEqualTo("{'records':[{'identity':'7','value':{'total':70}}]}");

    does("CREATE sales = { id: 'last' };");
    reopen();
    assertThat(rows()).as("what was there when the shell closed").isEqualTo(51);
    assertThat(info("sales", "groups/rows/committed")).isEqualTo("51");
    does("CREATE sales = { id: 'later' };");
    eventually().untilAsserted(() -> assertThat(rows()).isEqualTo(52));
    does("DROP TOPIC CONSUMER rows_in;");
    assertThat(says("DROP TOPIC CONSUMER rows_in;")).isEqualTo("NoSuchConsumer");
    assertThat(says("INFO FOR TOPIC sales;")).contains("'ingested_by':{}");
  }

  @Test
  void aConsumerStopsAtAMessageThatItCannotWriteAndSaysWhy() {
    does(CONSUMER + "; CREATE sales = { id: 1 }; CREATE sales = { nothing: 2 };");
    eventually()
        .untilAsserted(() ->
            assertThat(info("sales", "ingested_by/rows_in/stopped")).contains("identity field id"));
    reopen();
    assertThat(info("sales", "ingested_by/rows_in/running")).isEqualTo("false");
    assertThat(info("sales", "ingested_by/rows_in/stopped")).contains("identity field id");
    assertThat(rows()).isEqualTo(1);
  }

  @Test
  void inQuarantineAMessageThatCannotBeWrittenBecomesADeadLetter() {
    does(CONSUMER + " ON FAILURE QUARANTINE;");
    does("CREATE sales = { id: 1 }; CREATE sales = { nothing: 2 }; CREATE sales = { id: 3 };");
    eventually().untilAsserted(() -> assertThat(reads("READ FROM sales_dead;")).isEqualTo("1"));
    eventually().untilAsserted(() -> assertThat(rows()).isEqualTo(2));
    assertThat(info("sales", "ingested_by/rows_in/running")).isEqualTo("true");
  }

  @Test
  void whatIsGoneFromATopicOfTheNewestIsGoneFromTheCollection() {
    does("ALTER TOPIC sales COMPACT ON id;" + CONSUMER + ";");
    does("CREATE sales = { id: 1, sum: 5 }; CREATE sales = { id: 2, sum: 6 };");
    eventually().untilAsserted(() -> assertThat(rows()).isEqualTo(2));
    does("CREATE sales = { id: 1 };");
    eventually().untilAsserted(() -> assertThat(rows()).isEqualTo(1));
    assertThat(info("sales", "ingested_by/rows_in/running")).isEqualTo("true");
  }

  @Test
  void aGroupKeepsTheDeadLettersThatItsConsumerNeeds() {
    does(CONSUMER + " ON FAILURE QUARANTINE;");
    assertThat(says("ALTER GROUP 'rows' ON TOPIC sales ACK DEADLINE 60s;"))
        .isEqualTo("WrongOption");
    does("DROP TOPIC CONSUMER rows_in; ALTER GROUP 'rows' ON TOPIC sales ACK DEADLINE 60s;");
  }

  @Test
  void declarationsThatMakeNoSenseAreRefused() {
    does("DEFINE GROUP 'plain' ON TOPIC sales ACK DEADLINE 1s;");
    String plain = CONSUMER.replace("'rows'", "'plain'");
    assertThat(says(plain + " ON FAILURE QUARANTINE;")).isEqualTo("WrongOption");
    assertThat(says(CONSUMER.replace("'rows'", "'none'") + ";")).isEqualTo("NotAGroup");
    assertThat(says(CONSUMER.replace("INTO rows", "INTO none") + ";"))
        .isEqualTo("UnknownCollection");
    does(CONSUMER + ";");
    assertThat(says(CONSUMER + ";")).isEqualTo("ConsumerExists");
    assertThat(says(CONSUMER.replace("CONSUMER", "CONSUMER IF NOT EXISTS") + ";"))
        .isEqualTo("{'defined':false}");
    does("DROP TOPIC sales;");
    assertThat(says("DROP TOPIC CONSUMER rows_in;")).isEqualTo("NoSuchConsumer");
  }
}
