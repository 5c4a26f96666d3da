package io.levee.activemq;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.beans.Introspector;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.apache.activemq.command.ActiveMQTopic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.context.support.GenericXmlApplicationContext;
import org.springframework.core.io.ByteArrayResource;

/** The adapter as a plain Spring bean, as it stands in {@code activemq.xml}. */
final class SpringConfigurationTest {

  private static GenericXmlApplicationContext context(String properties) {
    return context("LeveePersistenceAdapter", properties, "");
  }

  private static GenericXmlApplicationContext context(
      String bean, String properties, String others) {
    String xml =
        """
        <beans xmlns="http://www.springframework.org/schema/beans"
               xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
               xsi:schemaLocation="http://www.springframework.org/schema/beans
                                   http://www.springframework.org/schema/beans/spring-beans.xsd">
          <bean id="adapter" class="io.levee.activemq.%s">%s</bean>%s
        </beans>
        """
            .formatted(bean, properties, others);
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
    String properties =
        """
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
        """;
    try (GenericXmlApplicationContext context = context("TopicLogPlugin", properties, "")) {
      assertThat(context.getBean(TopicLogPlugin.class).policies())
          .singleElement()
          .satisfies(policy -> {
            assertThat(policy.getDestination()).isEqualTo(new ActiveMQTopic("news.>"));
            assertThat(policy.options().retainMillis()).isEqualTo(86_400_000);
            assertThat(policy.options().retainBytes()).isEqualTo(2L << 30);
            assertThat(policy.options().retainMessages()).isEqualTo(1_000);
          });
    }
  }

  private static String property(String name, String value) {
    return "<property name='%s' value='%s'/>".formatted(name, value);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "7d",
        "168h",
        "10080 m",
        "604800s",
        "604800000ms",
        "604800000",
        "0x240C8400",
        "#{7 * 86400000}"
      })
  void durationsMayHaveUnits(String week) {
    try (GenericXmlApplicationContext context =
        context(
            "TopicLogPolicy",
            property("topic", "topic://news") + property("retainMillis", week),
            "")) {
      TopicLogPolicy policy = context.getBean(TopicLogPolicy.class);
      assertThat(policy.options().retainMillis()).isEqualTo(604_800_000);
      assertThat(policy.getDestination()).isEqualTo(new ActiveMQTopic("news"));
    }
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        LeveePersistenceAdapter.class,
        LeveeFileLocker.class,
        TopicLogPlugin.class,
        TopicLogPolicy.class
      })
  void everyDurationTakesAUnit(Class<?> bean) throws Exception {
    assertThat(Introspector.getBeanInfo(bean).getPropertyDescriptors())
        .filteredOn(each -> each.getName().matches(".*(Millis|Period|SleepInterval|Delay)"))
        .isNotEmpty()
        .allSatisfy(each -> {
          context(bean.getSimpleName(), property(each.getName(), "5s"), "").close();
          assertThat(firstError(bean.getSimpleName(), each.getName(), "1M", ""))
              .contains(each.getName() + ": '1M' is not a duration");
        });
  }

  @ParameterizedTest
  @CsvSource({
    "diskReserve, plenty, is not a size",
    "writeBufferSize, 1, must be",
    "inlineLimit, 8gb, must be",
    "index, btree, btree",
    "otherBroker, ask, must be one of",
    "monitorAddress, a:b:c, a:b:c",
    "archiveRetentionMillis, 1ms, not 1",
    "scrubIntervalMillis, 999999999999999d, is not a duration"
  })
  void badValueIsInTheFirstErrorLine(String name, String value, String cause) {
    assertThat(firstError("LeveePersistenceAdapter", name, value, "")).contains(name, cause);
  }

  @ParameterizedTest
  @CsvSource({
    "diskReserv, 1gb, Did you mean 'diskReserve'?",
    "createIfMissing, never, is not true or false",
    "monitorMaxDestinations, many, is not a whole number"
  })
  void importedCheckReportsWhatReachesNoSetter(String name, String value, String cause) {
    String check = "<import resource='classpath*:META-INF/levee-property-check.xml'/>";
    assertThat(firstError("LeveePersistenceAdapter", name, value, check)).contains(name, cause);
    context(
            "LeveePersistenceAdapter",
            property("useLock", "#{1 == 1}") + property("locker.lockAcquireSleepInterval", "1s"),
            check)
        .close();
  }

  @Test
  void propertiesThatAreCheckedAtTheStartAreReportedToo() {
    String start =
        "<bean class='org.springframework.beans.factory.config.MethodInvokingBean'>"
            + property("targetObject", "#{adapter}")
            + property("targetMethod", "start")
            + "</bean>";
    assertThat(firstError("LeveePersistenceAdapter", "nodeId", "a", start)).contains("Set peers");
  }

  private static String firstError(String bean, String name, String value, String others) {
    Logged log = Logged.fromNowOn();
    assertThatThrownBy(() -> context(bean, property(name, value), others))
        .isInstanceOf(BeanCreationException.class);
    return log.lines().stream().filter(line -> line.contains(" ERROR ")).findFirst().orElseThrow();
  }
}
