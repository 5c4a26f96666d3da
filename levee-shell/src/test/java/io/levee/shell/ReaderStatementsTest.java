package io.levee.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Named readers, whose stored position commits together with the effects of a read. */
final class ReaderStatementsTest extends ShellCase {

  private static final String BILLING = "READ FROM events FOR CONSUMER 'billing'";

  @BeforeEach
  void appendThree() {
    does("DEFINE TOPIC events; DEFINE COLLECTION invoices;");
    does("CREATE events = 'a'; CREATE events = 'b'; CREATE events = 'c';");
  }

  @Test
  void thePlaceAndTheEffectCommitTogether() {
    does("BEGIN;");
    assertThat(reads(BILLING + " LIMIT 2;")).isEqualTo("1 2");
    does("CREATE invoices:'i1' = { total: 40 }; COMMIT;");

    reopen();
    assertThat(says("SELECT * FROM invoices;"))
        .isEqualTo("{'records':[{'identity':'i1','value':{'total':40}}]}");
    assertThat(reads(BILLING + ";")).isEqualTo("3");
  }

  @Test
  void cancelledTheNextReadIsGivenTheSame() {
    does("BEGIN; " + BILLING + " LIMIT 2; CREATE invoices = { total: 40 }; CANCEL;");
    assertThat(says("SELECT * FROM invoices;")).isEqualTo("{'records':[]}");
    assertThat(reads(BILLING + " LIMIT 2;")).isEqualTo("1 2");
  }

  @Test
  void anErrorGivesUpTheWholeTransaction() {
    does("BEGIN; " + BILLING + "; CREATE invoices = { total: 40 };");
    assertThat(says("DELETE events:'a';")).isEqualTo("TopicIsAppendOnly");
    assertThat(says("CREATE invoices = { total: 41 };")).isEqualTo("TransactionCancelled");
    assertThat(says("COMMIT;")).isEqualTo("TransactionCancelled");
    assertThat(says("COMMIT;")).isEqualTo("NoTransaction");
    assertThat(says("SELECT * FROM invoices;")).isEqualTo("{'records':[]}");
    assertThat(reads(BILLING + ";")).isEqualTo("1 2 3");
  }

  @Test
  void whatTheCommitIsRefusedWithChangesNothing() {
    does("CREATE events:'e' = 'd'; BEGIN; CREATE events:'e' = 'x'; " + BILLING + ";");
    assertThat(says("COMMIT;")).isEqualTo("IdentityExists");
    assertThat(reads(BILLING + ";")).isEqualTo("1 2 3 4");
  }

  @Test
  void eachNameReadsAtItsOwnPace() {
    assertThat(reads(BILLING + " LIMIT 2;")).isEqualTo("1 2");
    assertThat(reads("READ FROM events FOR CONSUMER 'audit';")).isEqualTo("1 2 3");
    assertThat(reads(BILLING + ";")).isEqualTo("3");
    assertThat(reads(BILLING + ";")).isEmpty();
    does("BEGIN;");
    assertThat(reads("READ FROM events FOR CONSUMER 'new' LIMIT 1;")).isEqualTo("1");
    assertThat(reads("READ FROM events FOR CONSUMER 'new' LIMIT 1;")).isEqualTo("2");
    does("COMMIT;");
  }

  @Test
  void aReaderIsSetBackAndForth() {
    does(BILLING + ";");
    assertThat(reads(BILLING + " AFTER 0 LIMIT 1;")).isEqualTo("1");
    assertThat(info("events", "consumers/billing/position")).isEqualTo("1");
    assertThat(info("events", "consumers/billing/lag")).isEqualTo("2");
    assertThat(reads(BILLING + " AFTER 2;")).isEqualTo("3");
    assertThat(says(BILLING + " AFTER 4;")).isEqualTo("PositionOutOfRange");
    does("BEGIN;");
    assertThat(reads(BILLING + " AFTER 1 LIMIT 1;")).isEqualTo("2");
    does("CANCEL;");
    assertThat(info("events", "consumers/billing/position")).isEqualTo("3");
  }

  @Test
  void aReaderIsForgotten() {
    does(BILLING + "; DROP CONSUMER 'billing' ON TOPIC events;");
    assertThat(says("DROP CONSUMER 'billing' ON TOPIC events;")).isEqualTo("NoSuchConsumer");
    assertThat(reads(BILLING + " LIMIT 1;")).isEqualTo("1");
  }

  @Test
  void whatCannotBeCancelledIsNoPartOfATransaction() {
    does("BEGIN;");
    assertThat(says("DEFINE TOPIC more;")).isEqualTo("NotInTransaction");
    assertThat(says("CANCEL;")).isEqualTo("{'transaction':'cancelled'}");
    does("BEGIN;");
    assertThat(says("BEGIN;")).isEqualTo("NotInTransaction");
    does("CANCEL;");
    assertThat(says("READ FROM more;")).isEqualTo("NotATopic");
  }

  @Test
  void recordsOfACollectionAreChanged() {
    does("CREATE invoices:17 = { total: 40 };");
    assertThat(says("CREATE invoices:17 = 1;")).isEqualTo("IdentityExists");
    assertThat(says("UPDATE invoices:17 SET paid = true, total = 41;"))
        .isEqualTo("{'records':[{'identity':'17','value':{'total':41,'paid':true}}]}");
    assertThat(says("UPDATE invoices:18 = 1;")).isEqualTo("NoSuchRecord");
    does("UPSERT invoices:18 SET total = 1; UPSERT invoices:18 = 'x';");
    assertThat(says("UPDATE invoices:18 SET total = 1;")).isEqualTo("WrongOption");
    assertThat(says("SELECT * FROM invoices:18;"))
        .isEqualTo("{'records':[{'identity':'18','value':'x'}]}");
    assertThat(says("DELETE invoices:18;")).isEqualTo("{'deleted':true}");
    assertThat(says("DELETE invoices:18;")).isEqualTo("{'deleted':false}");
    assertThat(says("SELECT * FROM events;")).isEqualTo("UnknownCollection");
    does("DROP COLLECTION invoices;");
    assertThat(says("DROP COLLECTION invoices;")).isEqualTo("UnknownCollection");
  }
}
