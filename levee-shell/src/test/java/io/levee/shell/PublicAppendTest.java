package io.levee.shell;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Anonymous sessions can append to public topics, and do nothing else. */
final class PublicAppendTest extends ShellCase {

  private static final String SIGN_UP = "CREATE signups = { name: 'ada' };";

  private Session stranger;

  @BeforeEach
  void openTheDoor() {
    does("DEFINE TOPIC signups RETAIN 1d MAX BYTES 1024 PUBLIC RATE 3 PER 1m;");
    does("DEFINE TOPIC events; DEFINE COLLECTION people;");
    comeAgain();
  }

  private void comeAgain() {
    stranger = new Session(shell, false);
    asks("USE NAMESPACE shop;");
    asks("USE DATABASE orders;");
  }

  private String asks(String statement) {
    return says(stranger, statement);
  }

  @Test
  void aStrangerAppends() {
    assertThat(asks(SIGN_UP))
        .isEqualTo("{'messages':[{'identity':'id-1','value':{'name':'ada'}}]}");
    asks("INSERT INTO signups (name) VALUES ('grace');");
    assertThat(reads("READ FROM signups;")).isEqualTo("1 2");
    assertThat(info("signups", "public_rate")).isEqualTo("3 per 1m");
  }

  @Test
  void aStrangerDoesNothingElse() {
    for (String statement :
        new String[] {
          "CREATE signups:'mine' = 1;",
          "CREATE events = 1;",
          "CREATE signups = 1 DELAY 1m;",
          "CREATE people = 1;",
          "CREATE nothing = 1;",
          "READ FROM signups;",
          "SELECT * FROM people;",
          "INFO FOR TOPIC signups;",
          "BEGIN;",
          "DEFINE TOPIC mine;",
          "DROP TOPIC signups;",
          "DELETE signups:'id-1';"
        }) {
      assertThat(asks(statement)).as(statement).isEqualTo("SignInRequired");
    }
    assertThat(asks("CREATE signups = (READ FROM events);")).isEqualTo("SyntaxError");
    assertThat(says("INFO FOR DATABASE;"))
        .isEqualTo("{'name':'shop/orders','topics':['events','signups'],'collections':['people']}");
  }

  @Test
  void aQuietTopicTakesAllAtOnceAndThenOneAfterTheOther() {
    assertThat(asks("INSERT INTO signups 1, 2, 3, 4;")).isEqualTo("TopicRateExceeded");
    asks("INSERT INTO signups 1, 2, 3;");
    assertThat(asks(SIGN_UP)).isEqualTo("TopicRateExceeded");
    pass(Duration.ofSeconds(20));
    assertThat(asks(SIGN_UP)).contains("ada");
    assertThat(asks(SIGN_UP)).isEqualTo("TopicRateExceeded");
    pass(Duration.ofHours(1));
    asks("INSERT INTO signups 1, 2, 3;");
    assertThat(asks(SIGN_UP)).isEqualTo("TopicRateExceeded");
    assertThat(reads("READ FROM signups;")).isEqualTo("1 2 3 4 5 6 7");
  }

  @Test
  void whoHasSignedInIsNotCountedAndARestartForgets() {
    asks("INSERT INTO signups 1, 2, 3;");
    for (int i = 0; i < 10; i++) {
      does(SIGN_UP);
    }
    assertThat(asks(SIGN_UP)).isEqualTo("TopicRateExceeded");
    reopen();
    comeAgain();
    assertThat(asks(SIGN_UP)).contains("ada");
  }
}
