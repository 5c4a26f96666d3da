package io.levee.activemq;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.apache.activemq.command.ActiveMQTopic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.context.support.GenericXmlApplicationContext;
import org.springframework.core.io.ByteArrayResource;

/** The adapter as a plain Spring bean, as it stands in {@code activemq.xml}. */
final class SpringConfigurationTest {

  private static GenericXmlApplicationContext context(String properties) {
    String xml =
        """
        <beans xmlns="http://www.springframework.org/schema/beans"
               xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
               xsi:schemaLocation="http://www.springframework.org/schema/beans
                                   http://www.springframework.org/schema/beans/spring-beans.xsd">
          <bean id="adapter" class="io.levee.activemq.LeveePersistenceAdapter">%s</bean>
        </beans>
        """
            .formatted(properties);
    return new GenericXmlApplicationContext(
        new ByteArrayResource(xml.getBytes(StandardCharsets.UTF_8)));
  }

  @Test
  void sizesMayBeWrittenWithUnits(@TempDir Path directory) throws Exception {
    try (GenericXmlApplicationContext context =
        context(
            """
            <property name="directory" value="%s"/>
            <property name="diskReserve" value="16mb"/>
            <property name="writeBufferSize" value="8mb"/>
            <property name="scrubIntervalMillis" value="86400000"/>
            <property name="scrubRate" value="1mb"/>
            """
                .formatted(directory))) {
      LeveePersistenceAdapter adapter = context.getBean(LeveePersistenceAdapter.class);
      assertThat(adapter.handle().options().scrubIntervalMillis()).isEqualTo(86_400_000);
      assertThat(adapter.handle().options().scrubBytesPerSecond()).isEqualTo(1 << 20);
      adapter.start();
      assertThat(adapter.getDestinations()).isEmpty();
      adapter.stop();
    }
  }

  @Test
  void aSizeThatIsNoneIsRefusedWithTheNameOfTheProperty() {
    assertThatThrownBy(() -> context("<property name=\"diskReserve\" value=\"plenty\"/>"))
        .isInstanceOf(BeanCreationException.class)
        .hasStackTraceContaining("diskReserve: 'plenty' is not a size such as");
    assertThatThrownBy(() -> context("<property name=\"scrubRate\" value=\"0\"/>"))
        .hasStackTraceContaining("scrubRate must be between 64kb and 1tb, not 0");
  }

  @Test
  void theTopicsThatAreKeptAreNamedInPolicies() {
    String xml =
        """
        <beans xmlns="http://www.springframework.org/schema/beans"
               xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
               xsi:schemaLocation="http://www.springframework.org/schema/beans
                                   http://www.springframework.org/schema/beans/spring-beans.xsd">
          <bean class="io.levee.activemq.TopicLogPlugin">
            <property name="reconnectMillis" value="60000"/>
            <property name="policies">
              <list>
                <bean class="io.levee.activemq.TopicLogPolicy">
                  <property name="topic" value="news.>"/>
                  <property name="retainMillis" value="86400000"/>
                  <property name="retainBytes" value="2gb"/>
                  <property name="retainMessages" value="1000"/>
                </bean>
              </list>
            </property>
          </bean>
        </beans>
        """;
    try (GenericXmlApplicationContext context =
        new GenericXmlApplicationContext(
            new ByteArrayResource(xml.getBytes(StandardCharsets.UTF_8)))) {
      assertThat(context.getBean(TopicLogPlugin.class).policies())
          .singleElement()
          .satisfies(
              policy -> {
                assertThat(policy.getDestination()).isEqualTo(new ActiveMQTopic("news.>"));
                assertThat(policy.options().retainMillis()).isEqualTo(86_400_000);
                assertThat(policy.options().retainBytes()).isEqualTo(2L << 30);
                assertThat(policy.options().retainMessages()).isEqualTo(1_000);
              });
    }
  }
}
