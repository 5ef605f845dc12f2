# For the scheduler's tests: clusters written in lines. What replica.hpp
# stands for is a real store.
shoal_module(scheduler_testing LINKS scheduler yaml objects store log_format actor scheduler_runner)
