package io.quorate.testkit;

import java.util.Locale;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Runs a test in a locale whose digits are not ASCII, as an embedded member may find it. */
public final class ArabicDigits implements BeforeEachCallback, AfterEachCallback {
  private final Locale usual = Locale.getDefault(Locale.Category.FORMAT);

  @Override
  public void beforeEach(ExtensionContext context) {
    Locale.setDefault(Locale.Category.FORMAT, Locale.forLanguageTag("ar-EG"));
  }

  @Override
  public void afterEach(ExtensionContext context) {
    Locale.setDefault(Locale.Category.FORMAT, usual);
  }
}
