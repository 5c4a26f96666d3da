/** Parses the text values of bean properties: byte sizes and keywords. */
@Internal
package io.levee.activemq.config;

import io.levee.store.Internal;
