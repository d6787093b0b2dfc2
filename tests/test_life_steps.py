"""The sequences of tests/live/random_life_test.py can be repeated and shortened."""

import pytest

from life_steps import OPERATIONS, Step, as_text, draw, parse, shortest


def test_a_seed_always_gives_the_same_steps_and_their_text_gives_them_back():
    steps = draw(7, 300)
    assert steps == draw(7, 300) != draw(8, 300)
    assert parse(as_text(steps)) == steps
    assert {step.operation for step in steps} == set(OPERATIONS)
    assert 0 < sum(bool(step.killed_at) for step in steps) < 150


def test_an_unknown_step_is_named():
    with pytest.raises(ValueError, match="encryption:off"):
        parse("backup encryption:off")


def test_only_the_steps_that_a_failure_needs_are_left():
    needed = [Step("upgrade", "", 99), Step("undo", "", 99)]
    steps = [*draw(1, 9), needed[0], *draw(2, 6), needed[1], *draw(3, 4)]
    assert shortest(steps, lambda some: set(needed) <= set(some), 100) == needed


def test_shortening_stops_when_its_attempts_are_used_up():
    tried = []
    assert shortest(draw(1, 20), tried.append, 3) == draw(1, 20)
    assert len(tried) == 3
