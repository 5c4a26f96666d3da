package io.levee.spring.store;

import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Configuration;

/** Keeps the jobs in the store alone, for an application without a database. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnMissingBean(JobStore.class)
final class LocalConfiguration {}
