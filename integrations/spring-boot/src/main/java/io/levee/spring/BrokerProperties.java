package io.levee.spring;

import java.util.List;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/** The settings of the embedded broker; see docs/embed/spring-boot.md. */
@ConfigurationProperties("levee.broker")
record BrokerProperties(
    @DefaultValue("levee") String name,
    @DefaultValue List<String> connectors,
    @DefaultValue("true") boolean scheduler) {}
