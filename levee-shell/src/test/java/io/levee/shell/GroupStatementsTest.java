package io.levee.shell;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Workers that share a topic. */
final class GroupStatementsTest extends ShellCase {

  private static final String GROUP = "DEFINE GROUP 'mailer' ON TOPIC mail ACK DEADLINE 30s";
  private static final String READ = "READ FROM mail FOR CONSUMER 'mailer';";

  @BeforeEach
  void appendThree() {
    does("DEFINE TOPIC mail; DEFINE COLLECTION sent;");
    does("CREATE mail = 'ada'; CREATE mail = 'grace'; CREATE mail = 'alan';");
  }

  @Test
  void aGroupHandsOutOneMessageUntilItIsSettled() {
    does(GROUP + ";");
    assertThat(says("READ FROM mail FOR CONSUMER 'mailer' LIMIT 10;"))
        .isEqualTo("{'messages':[{'identity':'id-1','position':1,'value':'ada','deliveries':1}]}");
    assertThat(reads(READ)).isEmpty();
    assertThat(says("ACK mail FOR CONSUMER 'mailer' AT 1;")).isEqualTo("{'acknowledged':1}");
    assertThat(reads(READ)).isEqualTo("2");
  }

  @Test
  void aMessageComesAgainAfterItsDelayOrItsDeadline() {
    does(GROUP + ";" + READ);
    assertThat(says("NACK mail FOR CONSUMER 'mailer' AT 1 DELAY 10s;"))
        .isEqualTo("{'given_back':1}");
    assertThat(reads(READ)).isEmpty();
    pass(Duration.ofSeconds(10));
    assertThat(says(READ)).contains("'position':1", "'deliveries':2");
    pass(Duration.ofMillis(29_999));
    assertThat(reads(READ)).isEmpty();
    pass(Duration.ofMillis(1));
    assertThat(says(READ)).contains("'position':1", "'deliveries':3");
    does("NACK mail FOR CONSUMER 'mailer' AT 1;");
    assertThat(says(READ)).contains("'position':1", "'deliveries':4");
  }

  @Test
  void aMessageStaysWithItsReaderFromOneShellToTheNext() {
    does(GROUP + ";" + READ);
    reopen();
    assertThat(reads(READ)).isEmpty();
    reopen();
    assertThat(says("ACK mail FOR CONSUMER 'mailer' AT 1;")).isEqualTo("{'acknowledged':1}");
    assertThat(reads(READ)).isEqualTo("2");
  }

  @Test
  void severalAreSettledAtOnceAndNothingTwice() {
    does(GROUP + " IN FLIGHT 10;" + READ);
    assertThat(says("ACK mail FOR CONSUMER 'mailer' AT 1, 3, 9;")).isEqualTo("{'acknowledged':2}");
    assertThat(says("ACK mail FOR CONSUMER 'mailer' AT 1, 3;")).isEqualTo("{'acknowledged':0}");
    assertThat(says("INFO FOR TOPIC mail;"))
        .contains(
            "'groups':{'mailer':{'position':3,'committed':1,'lag':2,'in_flight':1,'redelivered':0,"
                + "'dead_lettered':0,'deadline':'30s','width':10}}");
    pass(Duration.ofSeconds(30));
    assertThat(reads(READ)).isEqualTo("2");
  }

  @Test
  void whatAGroupHasDoneStaysForAllOthers() {
    does(GROUP + " IN FLIGHT 10;" + READ + "ACK mail FOR CONSUMER 'mailer' AT 1, 2, 3;");
    assertThat(reads("READ FROM mail;")).isEqualTo("1 2 3");
    assertThat(reads("READ FROM mail FOR CONSUMER 'audit';")).isEqualTo("1 2 3");
  }

  @Test
  void declarationsThatMakeNoSenseAreRefused() {
    assertThat(says("DEFINE GROUP 'g' ON TOPIC mail;")).isEqualTo("WrongOption");
    assertThat(says(GROUP + " IN FLIGHT 10001;")).isEqualTo("WrongOption");
    assertThat(says(GROUP + " IN FLIGHT 0;")).isEqualTo("WrongOption");
    assertThat(says(GROUP + " DEAD LETTER TO sent;")).isEqualTo("WrongOption");
    assertThat(says(GROUP + " IN FLIGHT 10000;")).isEqualTo("{'defined':true}");
  }

  @Test
  void aMessageThatFailsTooOftenBecomesADeadLetter() {
    does("DEFINE TOPIC mail_dead;" + GROUP + " DELIVERIES 2 DEAD LETTER TO mail_dead;");
    for (int i = 0; i < 2; i++) {
      does(READ + "NACK mail FOR CONSUMER 'mailer' AT 1;");
    }
    assertThat(reads(READ)).isEqualTo("2");
    assertThat(says("READ FROM mail_dead;"))
        .isEqualTo(
            "{'messages':[{'position':1,'value':{'topic':'mail','group':'mailer','position':1,"
                + "'deliveries':2,'value':'ada'}}]}");
    assertThat(info("mail", "groups/mailer/dead_lettered")).isEqualTo("1");
    assertThat(info("mail", "groups/mailer/dead_letter")).isEqualTo("mail_dead");
  }

  @Test
  void aGroupStartsElsewhere() {
    does(GROUP + ";" + READ + "ALTER GROUP 'mailer' ON TOPIC mail START AT 2;");
    assertThat(says("ACK mail FOR CONSUMER 'mailer' AT 1;")).isEqualTo("{'acknowledged':0}");
    assertThat(reads(READ)).isEqualTo("3");
    does("ALTER GROUP 'mailer' ON TOPIC mail START AT 0;");
    assertThat(reads(READ)).isEqualTo("1");
    does("ALTER GROUP 'mailer' ON TOPIC mail ACK DEADLINE 1m IN FLIGHT 2;");
    assertThat(reads(READ)).isEqualTo("2");
  }

  @Test
  void aDroppedGroupLeavesAReader() {
    does(GROUP + ";" + READ + "ACK mail FOR CONSUMER 'mailer' AT 1;");
    does("DROP GROUP 'mailer' ON TOPIC mail;");
    assertThat(says("ACK mail FOR CONSUMER 'mailer' AT 1;")).isEqualTo("NotAGroup");
    assertThat(says("NACK mail FOR CONSUMER 'mailer' AT 1;")).isEqualTo("NotAGroup");
    assertThat(says("DROP GROUP 'mailer' ON TOPIC mail;")).isEqualTo("NoSuchGroup");
    assertThat(says("ALTER GROUP 'mailer' ON TOPIC mail START AT 0;")).isEqualTo("NoSuchGroup");
    assertThat(reads(READ)).isEqualTo("2 3");
  }

  @Test
  void theRefusalsOfGroupsHaveTheirNames() {
    does("READ FROM mail FOR CONSUMER 'mailer' LIMIT 2;" + GROUP + ";");
    assertThat(says("READ FROM mail FOR CONSUMER 'mailer' AFTER 0;")).isEqualTo("AfterOnGroup");
    assertThat(says(GROUP + ";")).isEqualTo("GroupExists");
    assertThat(says("DEFINE GROUP IF NOT EXISTS 'mailer' ON TOPIC mail ACK DEADLINE 1s;"))
        .isEqualTo("{'defined':false}");
    assertThat(info("mail", "groups/mailer/deadline")).isEqualTo("30s");
    assertThat(
            says(
                "DEFINE GROUP 'own' ON TOPIC mail ACK DEADLINE 1s DELIVERIES 1 DEAD LETTER TO"
                    + " mail;"))
        .isEqualTo("DeadLetterIsTheTopic");
    assertThat(reads(READ)).as("behind the reader that was there").isEqualTo("3");
  }

  @Test
  void anEffectAndItsAcknowledgementCommitTogether() {
    does(GROUP + "; BEGIN;" + READ + "CREATE sent:'ada' = true;");
    assertThat(says("ACK mail FOR CONSUMER 'mailer' AT 1, 9;")).isEqualTo("{'acknowledged':1}");
    assertThat(says("ACK mail FOR CONSUMER 'mailer' AT 1;")).isEqualTo("{'acknowledged':0}");
    does("COMMIT;");
    assertThat(info("mail", "groups/mailer/committed")).isEqualTo("1");
    assertThat(says("SELECT * FROM sent;")).contains("ada");
  }

  @Test
  void whatACancelledTransactionWasHandedOutIsGivenBackAtOnce() {
    does(
        GROUP
            + "; BEGIN;"
            + READ
            + "CREATE sent = 1; ACK mail FOR CONSUMER 'mailer' AT 1; CANCEL;");
    assertThat(says(READ)).contains("'position':1", "'deliveries':2");
    assertThat(says("SELECT * FROM sent;")).isEqualTo("{'records':[]}");
  }

  @Test
  void aTransactionSettlesWhatNobodyElseIsHandedOutMeanwhile() {
    does(GROUP + ";" + READ + "BEGIN;");
    assertThat(says("ACK mail FOR CONSUMER 'mailer' AT 1;")).isEqualTo("{'acknowledged':1}");
    does("CANCEL; BEGIN;");
    pass(Duration.ofSeconds(30));
    does(READ + "CREATE sent = 1; ACK mail FOR CONSUMER 'mailer' AT 1;");
    pass(Duration.ofSeconds(30));
    store.topics().get("shop/orders/mail").group("mailer").poll(1);
    assertThat(says("COMMIT;")).isEqualTo("DeliveryLapsed");
    assertThat(says("SELECT * FROM sent;")).isEqualTo("{'records':[]}");
  }
}
