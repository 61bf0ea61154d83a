package io.quorate.tools.console.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.AriaRole;
import io.quorate.base.WaitLimit;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.assertj.core.api.Assertions;

/** A tab in a browser profile of its own. Closing it fails if the browser has logged an error. */
final class Tab implements AutoCloseable {
  final Page page;
  private final ConsoleProcess console;
  private final List<String> errors = new ArrayList<>();

  /** How often the browser has asked whether to leave the page. The answer is no. */
  int questions;

  Tab(Browser browser, ConsoleProcess console) {
    this.console = console;
    page = browser.newContext().newPage();
    page.context().setDefaultTimeout(WaitLimit.MAX.toMillis());
    page.setViewportSize(1280, 800);
    page.onPageError(errors::add);
    page.onConsoleMessage(message -> {
      if (message.type().equals("error")) {
        errors.add(message.text() + " at " + message.location());
      }
    });
    page.onDialog(dialog -> {
      if (dialog.type().equals("beforeunload")) {
        questions++;
        dialog.dismiss();
        return;
      }
      errors.add("a script opened the dialog " + dialog.message());
      dialog.dismiss();
    });
    page.onRequest(request -> {
      if (!request.url().startsWith(console.link("").replace("#/", ""))) {
        errors.add("a request to " + request.url());
      }
    });
  }

  /** Opens the URL that the console printed. */
  Tab withToken() {
    page.navigate(console.url());
    assertThat(page).hasURL(Pattern.compile("#/"));
    return this;
  }

  /** Forgets that the console has rejected a token, which the browser logs as an error. */
  void expectsRejectedTokens(int count) {
    page.waitForCondition(() -> errors.size() >= count);
    Assertions.assertThat(errors).hasSize(count).allMatch(error -> error.contains("status of 401"));
    errors.clear();
  }

  /** Forgets the failed requests to a console that has stopped or was replaced. */
  void forgetsFailedRequests() {
    errors.removeIf(error -> error.startsWith("Failed to load resource"));
  }

  /** Lets the console answer the next request to {@code path} with an error. */
  void failNext(String path, String code) {
    String body = "{\"error\":{\"code\":\"%s\",\"message\":\"no answer\"}}".formatted(code);
    page.route(
        "**/api/" + path + "*",
        route -> route.fulfill(new Route.FulfillOptions().setBody(body)),
        new Page.RouteOptions().setTimes(1));
  }

  void open(String route) {
    page.navigate(console.link(route));
  }

  Locator find(AriaRole role, String name) {
    return page.getByRole(role, new Page.GetByRoleOptions().setName(name).setExact(true));
  }

  Locator button(String name) {
    return find(AriaRole.BUTTON, name);
  }

  Locator link(String name) {
    return find(AriaRole.LINK, name);
  }

  Locator item(String name) {
    return find(AriaRole.TREEITEM, name);
  }

  Locator card(String title) {
    return find(AriaRole.REGION, title);
  }

  /** The rows of a card that contain a text. */
  Locator row(String card, String text) {
    return card(card).locator("tbody tr").filter(new Locator.FilterOptions().setHasText(text));
  }

  Locator value() {
    return page.locator("pre.value");
  }

  void click(Locator within, String button) {
    within.getByRole(AriaRole.BUTTON, new Locator.GetByRoleOptions().setName(button)).click();
  }

  /** Answers the open question with the button {@code action}. */
  void answer(String action) {
    click(page.locator("dialog"), action);
  }

  /** Answers the open question, and expects the notice of what was done. */
  void confirm(String action, String notice) {
    answer(action);
    assertThat(page.locator(".notice")).containsText(notice);
  }

  void logIn(String user, String password) {
    find(AriaRole.TEXTBOX, "User").fill(user);
    page.getByLabel("Password").fill(password);
    button("Log in").click();
  }

  void press(String... keys) {
    List.of(keys).forEach(page.keyboard()::press);
  }

  void shows(String text) {
    assertThat(page.locator("main")).containsText(text);
  }

  void fitsItsWidth() {
    String excess = "document.documentElement.scrollWidth - document.documentElement.clientWidth";
    Assertions.assertThat(page.evaluate(excess)).as("excess width of %s", page.url()).isEqualTo(0);
  }

  @Override
  public void close() {
    page.context().close();
    Assertions.assertThat(errors).as("the browser's log").isEmpty();
  }
}
