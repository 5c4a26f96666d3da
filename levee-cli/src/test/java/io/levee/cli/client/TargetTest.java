package io.levee.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import picocli.CommandLine;

final class TargetTest {

  @Test
  void messagesShowTheUrlWithoutItsPassword() {
    Target target =
        CommandLine.populateCommand(
            new Target(), "--queue=q", "--url=tcp://mq:1?jms.password=secret&jms.userName=anna");

    assertThat(target.url()).isEqualTo("tcp://mq:1?jms.password=***&jms.userName=anna");
    assertThat(target.connections().getPassword()).isEqualTo("secret");
  }
}
