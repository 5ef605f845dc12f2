cmake_minimum_required(VERSION 3.25...4.4)
project(website LANGUAGES CXX)

find_package(shoal REQUIRED)
shoal_add_controller(website SOURCES website.cpp SCHEMA website.capnp)
