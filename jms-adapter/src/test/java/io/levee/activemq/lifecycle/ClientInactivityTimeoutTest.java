package io.levee.activemq.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ClientInactivityTimeoutTest {

  @ParameterizedTest
  @CsvSource({
    ",, 10000",
    "2000,, 2000",
    "30000,, 30000",
    "1000, 400, 1000",
    "2000, 3000, 4500",
    ", 8000, 12000",
    ", 60000, 30000"
  })
  void itCoversAnElection(String timeout, String election, long announced) {
    assertThat(properties(timeout, election).clientInactivityTimeout()).hasMillis(announced);
  }

  @ParameterizedTest
  @ValueSource(strings = {"-1", "0", "999", "30001"})
  void aNodeRefusesAValueOutOfRange(String timeout) {
    assertThatIllegalArgumentException()
        .isThrownBy(properties(timeout, null)::options)
        .withMessage(
            "clientInactivityTimeoutMillis: Invalid timeout of %s ms. Use 1000 to 30000.", timeout);
  }

  private static ReplicationProperties properties(String timeout, String election) {
    ReplicationProperties properties = new ReplicationProperties();
    properties.set("nodeId", "a");
    properties.set("peers", "a=127.0.0.1:61700");
    properties.set("clientInactivityTimeoutMillis", timeout);
    properties.set("electionTimeoutMillis", election);
    return properties;
  }
}
